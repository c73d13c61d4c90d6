// Package delivery is the core's side of sync. [Delivery] steps [protocol.Core]: it answers attaches, and sends each
// attached node the ops that the node lacks. An edge with a limited history gets outlines and stubs in place of old
// messages.
package delivery
