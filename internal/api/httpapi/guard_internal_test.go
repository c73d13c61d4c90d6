package httpapi

import (
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi/admin"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/service"
)

func TestHandlersHoldTheNodeOnlyBehindTheGuard(t *testing.T) {
	t.Parallel()
	node := reflect.TypeFor[service.Service]()
	for _, holder := range []reflect.Type{reflect.TypeFor[api](), reflect.TypeFor[admin.Handlers](), reflect.TypeFor[stream.Sockets]()} {
		for field := range holder.Fields() {
			if field.Type.Implements(node) {
				t.Errorf("the field %v.%s is the node without a guard", holder, field.Name)
			}
		}
	}
}
