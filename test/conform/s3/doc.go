// Package s3 has a test that sends the same generated calls to the fake of S3 and to a real MinIO, and compares
// their answers. The fake follows Amazon, so the test has a table of the known differences between the two.
//
// TERRELLA_S3_SEQUENCES says how many sequences of calls are compared, and TERRELLA_S3_SEED is the seed of the first.
package s3
