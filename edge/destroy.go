package edge

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// An edge that is ordered to erase its data keeps the order, stops, and destroys the data. Its certificates go last, so
// a start after a crash can verify the order for as long as any data is left.

// keepOrder makes a verified order durable.
func keepOrder(data string, order *trust.Record) error {
	text, err := json.Marshal(order)
	if err != nil {
		return err
	}
	return credentials.WriteFile(data, inventory.OrderFile, text)
}

// destroy carries out a verified order while the store is closed. It always returns an error, which says why the edge ends.
func destroy(data string, order *trust.Record) error {
	rest, keys, err := inventory.Present(data)
	if err == nil {
		err = inventory.Destroy(rest)
	}
	if err == nil && !inventory.Ordered(data) { // the disk was full
		err = keepOrder(data, order)
	}
	if err == nil {
		err = inventory.Destroy(keys)
	}
	if err == nil {
		// A join needs the place. Files that are not the node's keep the directory there.
		if err = os.Remove(filepath.Join(data, credentials.Dir)); errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTEMPTY) {
			err = nil
		}
	}
	if err != nil { // not ErrOrdered, so that a supervisor starts the edge again
		return fmt.Errorf("this edge was ordered to erase its data, and tries again at its next start: %w", err)
	}
	return fmt.Errorf("%w, and has done so. To use the device again, remove the file %s, invite the node again, and run causeway cluster join",
		inventory.ErrOrdered, filepath.Join(data, inventory.OrderFile))
}

// resumeDestruction carries out the order that an earlier run kept. It needs no store_key, and always returns an error.
func resumeDestruction(data string) error {
	order, err := keptOrder(data)
	if err != nil {
		return fmt.Errorf("%s is not a valid order to erase this edge, so nothing is destroyed. Remove the file to start the edge: %w",
			filepath.Join(data, inventory.OrderFile), err)
	}
	return destroy(data, order)
}

func keptOrder(data string) (*trust.Record, error) {
	var order trust.Record
	text, err := os.ReadFile(filepath.Join(data, inventory.OrderFile))
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(text, &order) != nil || !order.OrdersErasure() {
		return nil, errors.New("it holds something else")
	}
	own, unloaded := credentials.Load(data)
	if unloaded == nil {
		return &order, trust.NewLedger(own.Root).CheckDismissal(order, own.Certificate())
	}
	if rest, _, err := inventory.Present(data); err != nil || len(rest) > 0 {
		return nil, errors.Join(unloaded, err)
	}
	return &order, nil // at most a part of the keys is left
}
