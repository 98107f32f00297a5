package main

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// An answer is a response that is not sent yet. A function that may refuse a request returns the answer that
// refuses it, or nil.
type answer struct {
	status int
	header http.Header
	body   []byte // it may share its bytes with an object

	code, message string // of an error
}

func newAnswer(status int) *answer { return &answer{status: status, header: make(http.Header)} }

// xmlAnswer returns a success whose body is a value, in an element with the name.
func xmlAnswer(name string, value any) *answer {
	const namespace = "http://s3.amazonaws.com/doc/2006-03-01/"
	return newAnswer(http.StatusOK).withXML(xml.Name{Space: namespace, Local: name}, value)
}

func (a *answer) withXML(name xml.Name, value any) *answer {
	body := bytes.NewBufferString(xml.Header)
	if err := xml.NewEncoder(body).EncodeElement(value, xml.StartElement{Name: name}); err != nil {
		panic(err) // only a type that has no form in XML fails
	}
	a.header.Set("Content-Type", "application/xml")
	a.body = body.Bytes()
	return a
}

func (a *answer) send(w http.ResponseWriter) {
	for name, values := range a.header {
		if strings.HasPrefix(name, metaPrefix) {
			name = strings.ToLower(name) // some clients give these names to their callers as they come
		}
		w.Header()[name] = values
	}
	if a.status != http.StatusNoContent && a.status != http.StatusNotModified {
		w.Header().Set("Content-Length", strconv.Itoa(len(a.body)))
	}
	w.WriteHeader(a.status)
	w.Write(a.body)
}

// xmlTime returns a time as the bodies of answers have it.
func xmlTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// An errorCode is an error of S3.
type errorCode struct {
	status int
	name   string
}

var (
	accessDenied                      = errorCode{http.StatusForbidden, "AccessDenied"}
	authorizationQueryParametersError = errorCode{http.StatusBadRequest, "AuthorizationQueryParametersError"}
	badDigest                         = errorCode{http.StatusBadRequest, "BadDigest"}
	bucketAlreadyOwnedByYou           = errorCode{http.StatusConflict, "BucketAlreadyOwnedByYou"}
	bucketNotEmpty                    = errorCode{http.StatusConflict, "BucketNotEmpty"}
	entityTooLarge                    = errorCode{http.StatusBadRequest, "EntityTooLarge"}
	entityTooSmall                    = errorCode{http.StatusBadRequest, "EntityTooSmall"}
	incompleteBody                    = errorCode{http.StatusBadRequest, "IncompleteBody"}
	invalidArgument                   = errorCode{http.StatusBadRequest, "InvalidArgument"}
	invalidBucketName                 = errorCode{http.StatusBadRequest, "InvalidBucketName"}
	invalidDigest                     = errorCode{http.StatusBadRequest, "InvalidDigest"}
	invalidObjectState                = errorCode{http.StatusForbidden, "InvalidObjectState"}
	invalidPart                       = errorCode{http.StatusBadRequest, "InvalidPart"}
	invalidPartNumber                 = errorCode{http.StatusRequestedRangeNotSatisfiable, "InvalidPartNumber"}
	invalidPartOrder                  = errorCode{http.StatusBadRequest, "InvalidPartOrder"}
	invalidPolicyDocument             = errorCode{http.StatusBadRequest, "InvalidPolicyDocument"}
	invalidRange                      = errorCode{http.StatusRequestedRangeNotSatisfiable, "InvalidRange"}
	invalidRequest                    = errorCode{http.StatusBadRequest, "InvalidRequest"}
	invalidStorageClass               = errorCode{http.StatusBadRequest, "InvalidStorageClass"}
	invalidTag                        = errorCode{http.StatusBadRequest, "InvalidTag"}
	invalidURI                        = errorCode{http.StatusBadRequest, "InvalidURI"}
	keyTooLongError                   = errorCode{http.StatusBadRequest, "KeyTooLongError"}
	malformedPOSTRequest              = errorCode{http.StatusBadRequest, "MalformedPOSTRequest"}
	malformedXML                      = errorCode{http.StatusBadRequest, "MalformedXML"}
	metadataTooLarge                  = errorCode{http.StatusBadRequest, "MetadataTooLarge"}
	methodNotAllowed                  = errorCode{http.StatusMethodNotAllowed, "MethodNotAllowed"}
	missingContentLength              = errorCode{http.StatusLengthRequired, "MissingContentLength"}
	noSuchBucket                      = errorCode{http.StatusNotFound, "NoSuchBucket"}
	noSuchKey                         = errorCode{http.StatusNotFound, "NoSuchKey"}
	noSuchUpload                      = errorCode{http.StatusNotFound, "NoSuchUpload"}
	notImplemented                    = errorCode{http.StatusNotImplemented, "NotImplemented"}
	preconditionFailed                = errorCode{http.StatusPreconditionFailed, "PreconditionFailed"}
	requestTimeTooSkewed              = errorCode{http.StatusForbidden, "RequestTimeTooSkewed"}
	xAmzContentSHA256Mismatch         = errorCode{http.StatusBadRequest, "XAmzContentSHA256Mismatch"}
)

// saying returns the error as an answer with a message.
func (c errorCode) saying(format string, args ...any) *answer {
	a := newAnswer(c.status)
	a.code, a.message = c.name, fmt.Sprintf(format, args...)
	return a.withXML(xml.Name{Local: "Error"}, struct{ Code, Message string }{a.code, a.message})
}
