package e2e

import (
	"archive/zip"
	"bytes"
	"compress/zlib"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"strings"
	"sync"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"
)

// attachment is a file that a customer may send, with what the stand-ins know of it.
type attachment struct {
	name      string
	content   []byte
	mediaType string // "" if no API takes it as a file
	side      int    // of a picture
	pages     int
	text      string // that a model must get; "" if it cannot be known
}

const word = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func picture(name string, width, height int) attachment {
	var b bytes.Buffer
	must(png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height))))
	return attachment{name: name, content: b.Bytes(), mediaType: "image/png", side: max(width, height)}
}

func zipped(names ...string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range names {
		f, err := w.Create(name)
		must(err)
		_, err = f.Write([]byte("<a/>"))
		must(err)
	}
	must(w.Close())
	return b.Bytes()
}

// pdfDocument has its page tree in a compressed stream, as current programs write it.
func pdfDocument(name string, pages int, trailer string) attachment {
	var objects bytes.Buffer
	w := zlib.NewWriter(&objects)
	fmt.Fprintf(w, "<</Type/Outlines/Count 500>><</Kids[3 0 R]/Resources<</ProcSet[/PDF]>>/Count %d/Type/Pages>>", pages)
	must(w.Close())
	content := fmt.Appendf(nil, "%%PDF-1.7\n1 0 obj<</Type/ObjStm/Filter/FlateDecode>>stream\r\n%s\nendstream endobj trailer<<%s>>", &objects, trailer)
	if trailer != "" {
		return attachment{name: name, content: content}
	}
	return attachment{name: name, content: content, mediaType: "application/pdf", pages: pages}
}

func textFile(name string, in encoding.Encoding, said string, known bool) attachment {
	content, err := in.NewEncoder().Bytes([]byte(said))
	must(err)
	if !known {
		said = ""
	}
	return attachment{name: name, content: content, text: said}
}

var attachments = sync.OnceValue(func() []attachment {
	var photo, animation bytes.Buffer
	must(jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 64, 48)), nil))
	frame := image.NewPaletted(image.Rect(0, 0, 8, 8), color.Palette{color.Black})
	must(gif.EncodeAll(&animation, &gif.GIF{Image: []*image.Paletted{frame, frame}, Delay: []int{1, 1}}))
	zeros := strings.Repeat("\x00", 40)
	return []attachment{
		picture("small.png", 30, 20), picture("screen.png", 12, 2532), picture("long.png", 12, 9000),
		{name: "photo.png", content: photo.Bytes(), mediaType: "image/jpeg", side: 64}, // the name is wrong
		{name: "cut.png", content: []byte("\x89PNG\r\n\x1a\n\x00\x00")},
		{name: "wave.gif", content: animation.Bytes(), mediaType: "animated image/gif", side: 8},
		{name: "scan.bmp", content: []byte("BM\x3a\x00\x00\x00\x00\x00\x00\x00\x36\x00\x00\x00\x28\x00\x00\x00" + zeros), mediaType: "image/bmp", side: 1},
		{name: "phone.heic", content: []byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic" + zeros), mediaType: "image/heic", side: 1},
		{name: "note.m4a", content: []byte("\x00\x00\x00\x18ftypM4A \x00\x00\x00\x00M4A isom" + zeros), mediaType: "audio/m4a"},
		{name: "note.webm", content: []byte("\x1a\x45\xdf\xa3\x9f\x42\x86\x81\x01\x42\x82\x84webm\x86\x86A_OPUS" + zeros), mediaType: "audio/webm"},
		{name: "note.ogg", content: []byte("OggS\x00\x02" + zeros[:20] + "\x01\x13OpusHead" + zeros), mediaType: "audio/ogg"},
		{name: "note.wav", content: []byte("RIFF\x24\x00\x00\x00WAVEfmt " + zeros), mediaType: "audio/wav"},
		{name: "complaint.docx", content: zipped("[Content_Types].xml", "word/document.xml"), mediaType: word},
		{name: "letter.docx", content: zipped("[Content_Types].xml", strings.Repeat("x", 5000), "word/document.xml"), mediaType: word},
		{name: "all.zip", content: zipped("a.txt")},
		{name: "raw.bin", content: []byte("\x01\x02\x03" + zeros)},
		pdfDocument("bill.pdf", 60, ""), pdfDocument("manual.pdf", 400, ""), pdfDocument("locked.pdf", 1, "/Encrypt 9 0 R"),
		textFile("utf8.txt", unicode.UTF8BOM, "Grüße aus Köln", true),
		textFile("utf16.txt", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "Grüße aus Zürich", true),
		textFile("western.csv", charmap.Windows1252, "Grüße;5 €", true),
		{name: "cut.txt", content: []byte("Le café est très bon. Voil\xc3"), text: "Le café est très bon. Voil\uFFFD"},
		textFile("polish.txt", charmap.Windows1250, "Gdzie jest moja przesyłka?", false),
		textFile("russian.txt", charmap.Windows1251, "Привет, где моя посылка?", false),
		textFile("japanese.txt", japanese.ShiftJIS, "荷物はどこですか", false),
	}
})
