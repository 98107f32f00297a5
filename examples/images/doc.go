// Package images has a publisher that loses messages, and tests that run it against the container image of RabbitMQ.
// Further tests put the images of MongoDB and MySQL through storms.
package images
