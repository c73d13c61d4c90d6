package httpapi

import (
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
)

func TestHandlersHoldTheNodeOnlyBehindTheGuard(t *testing.T) {
	t.Parallel()
	node := reflect.TypeFor[service.Service]()
	for field := range reflect.TypeFor[api]().Fields() {
		if field.Type.Implements(node) {
			t.Errorf("the field %s is the node without a guard", field.Name)
		}
	}
}
