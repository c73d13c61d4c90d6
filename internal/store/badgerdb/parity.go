package badgerdb

import (
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/bitflip"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// The keys of a damaged block are unknown, so no other node could be asked for its records. Therefore each table has a
// parity file, from which it is repaired in place. A table never changes, so that file is written once.
//
// The file holds the size of the table, a checksum for each page, and a stripe: page i of the stripe is the XOR of the
// table's pages i, i+stripePages, and so on. The checksums correct one wrong bit in each page. The stripe restores any
// stripePages pages in a row, whatever has become of them.
//
// HAZARD: a parity file can reveal the content of its table, so it must be deleted with the table.
const (
	parityExt   = ".parity"
	parityPage  = 4 << 10 // bytes
	stripePages = 16
)

// parity is the content of a parity file.
type parity struct {
	size   int64 // of the table
	sums   []uint32
	stripe []byte // shorter than stripePages if the table is
}

func parityPath(table string) string { return strings.TrimSuffix(table, ".sst") + parityExt }

func pageCount(size int64) int { return int((size + parityPage - 1) / parityPage) }

func stripeBytes(size int64) int { return int(min(size, stripePages*parityPage)) }

// column returns the part of the stripe that covers a page.
func (p *parity) column(page int) []byte {
	return p.stripe[page%stripePages*parityPage:][:min(parityPage, p.size-int64(page)*parityPage)]
}

// readPage reads a page of the table into a new slice, which has the page's length also after an error.
func (p *parity) readPage(table *os.File, page int) ([]byte, error) {
	content := make([]byte, len(p.column(page)))
	_, err := table.ReadAt(content, int64(page)*parityPage)
	return content, err
}

// computeParity reads a table. The result is of use only if the table is verified afterwards.
func computeParity(table *os.File) (*parity, error) {
	info, err := table.Stat()
	if err != nil {
		return nil, err
	}
	p := &parity{size: info.Size(), stripe: make([]byte, stripeBytes(info.Size()))}
	buf := make([]byte, len(p.stripe))
	for left := p.size; left > 0; left -= int64(len(buf)) {
		buf = buf[:stripeBytes(left)]
		if _, err := io.ReadFull(table, buf); err != nil {
			return nil, err
		}
		subtle.XORBytes(p.stripe, p.stripe[:len(buf)], buf)
		for at := 0; at < len(buf); at += parityPage {
			p.sums = append(p.sums, crc32.Checksum(buf[at:min(at+parityPage, len(buf))], castagnoli))
		}
	}
	return p, nil
}

// parityOfSound returns the parity of a table, or an error if the table is damaged.
func parityOfSound(path string) (p *parity, err error) {
	err = withTable(path, func(t *tableFile) (err error) {
		p, err = computeParity(t.file)
		return err
	})
	if err == nil {
		_, err = verifyTable(path, atOnce)
	}
	return p, err
}

// write stores the parity of a table. It is not synced: a file that a power cut has torn is written again after the start.
func (p *parity) write(table string) error {
	b := make([]byte, 0, 8+crc32.Size*len(p.sums)+len(p.stripe)+crc32.Size)
	b = binary.BigEndian.AppendUint64(b, uint64(p.size))
	for _, sum := range p.sums {
		b = binary.BigEndian.AppendUint32(b, sum)
	}
	return writeHint(parityPath(table), append(b, p.stripe...))
}

// readParity returns the parity of an open table, or an error if there is none for a table of that size.
func readParity(table *os.File) (*parity, error) {
	info, err := table.Stat()
	if err != nil {
		return nil, err
	}
	b, err := readChecked(parityPath(table.Name()))
	if err != nil {
		return nil, fmt.Errorf("parity file: %w", err)
	}
	p := &parity{size: info.Size(), sums: make([]uint32, pageCount(info.Size()))}
	if p.size == 0 || len(b) != 8+crc32.Size*len(p.sums)+stripeBytes(p.size) || binary.BigEndian.Uint64(b) != uint64(p.size) {
		return nil, errors.New("the parity file is for a table of another size")
	}
	for page := range p.sums {
		p.sums[page] = binary.BigEndian.Uint32(b[8+crc32.Size*page:])
	}
	p.stripe = b[len(b)-stripeBytes(p.size):]
	return p, nil
}

// hasParity reports whether a sound table has a parity file that fits it. The last page of a table has the checksum
// of its index, so that page tells two tables apart.
func hasParity(path string) bool {
	return withTable(path, func(t *tableFile) error {
		p, err := readParity(t.file)
		if err != nil {
			return err
		}
		last := len(p.sums) - 1
		content, err := p.readPage(t.file, last)
		if err == nil && crc32.Checksum(content, castagnoli) != p.sums[last] {
			return errors.New("the parity file is for another table")
		}
		return err
	}) == nil
}

// repairTable overwrites the damaged pages of a table with their original content, durably, and then verifies the table.
// It returns how many pages it has written.
func repairTable(path string) (pages int, err error) {
	table, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, table.Close()) }()
	p, err := readParity(table)
	if err != nil {
		return 0, err
	}
	originals, err := p.restorePages(table)
	if err != nil {
		return 0, err
	}
	for page, content := range originals {
		if _, err := table.WriteAt(content, int64(page)*parityPage); err != nil {
			return len(originals), err
		}
	}
	if err := table.Sync(); err != nil {
		return len(originals), err
	}
	_, err = verifyTable(path, atOnce)
	return len(originals), err
}

// restorePages returns the original content of each damaged page, by its number. A page that the disk cannot read counts
// as damaged. restorePages uses the stripe up.
func (p *parity) restorePages(table *os.File) (map[int][]byte, error) {
	originals := map[int][]byte{}
	var ruined []int
	for page, sum := range p.sums {
		content, err := p.readPage(table, page)
		switch {
		case err == nil && crc32.Checksum(content, castagnoli) == sum:
		case err == nil && bitflip.Correct(content, sum):
			originals[page] = content
		default:
			ruined = append(ruined, page)
			continue
		}
		subtle.XORBytes(p.column(page), p.column(page), content)
	}
	for _, page := range ruined { // what is left in its column is the page, unless another ruined page shares the column
		if crc32.Checksum(p.column(page), castagnoli) != p.sums[page] {
			return nil, fmt.Errorf("%d pages are ruined, and the parity file cannot restore them all", len(ruined))
		}
		originals[page] = p.column(page)
	}
	return originals, nil
}

// removeStrayParity deletes the parity files of all tables but those to keep. Badger can use the number of a table again
// after a start.
func removeStrayParity(dir string, keep func(id uint64) bool) error {
	names, err := listed(dir)
	if err != nil {
		return err
	}
	ids, err := numbered(dir, names, parityExt)
	for _, id := range ids {
		if !keep(uint64(id)) {
			err = errors.Join(err, disk.RemoveIfThere(filepath.Join(dir, fmt.Sprintf("%06d%s", id, parityExt))))
		}
	}
	return err
}
