package main

import (
	"bytes"
	"image/color"
	"math"
	"strconv"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// chart draws the median and the 99th percentile of the curves side by side, as SVG.
func chart(curves []curve) ([]byte, error) {
	legend := plot.NewLegend()
	left, err := panel("Median", curves, func(w writes) time.Duration { return w.p50 }, legend.Add)
	if err != nil {
		return nil, err
	}
	right, err := panel("99th percentile", curves, func(w writes) time.Duration { return w.p99 }, func(string, ...plot.Thumbnailer) {})
	if err != nil {
		return nil, err
	}
	left.Y.Max, right.Y.Min = right.Y.Max, left.Y.Min // one scale for both
	return sideBySide(left, right, legend)
}

// sideBySide draws two panels and their legend as SVG.
func sideBySide(left, right *plot.Plot, legend plot.Legend) ([]byte, error) {
	const legendWidth = 125
	svg := vgsvg.New(760, 300)
	whole := draw.New(svg)
	whole.SetColor(color.White) // also on a dark page
	whole.Fill(whole.Rectangle.Path())
	tiles := draw.Tiles{Rows: 1, Cols: 2, PadX: 16, PadTop: 8, PadBottom: 8, PadLeft: 8, PadRight: legendWidth + 12}
	left.Draw(tiles.At(whole, 0, 0))
	right.Draw(tiles.At(whole, 1, 0))
	legend.Top, legend.Left, legend.Padding, legend.TextStyle.Font = true, true, 6, sans(11)
	legend.Draw(draw.Crop(whole, whole.Max.X-legendWidth, 0, 0, -30))
	var out bytes.Buffer
	_, err := svg.WriteTo(&out)
	// Not every reader has the font that the library measures with. Arial and Helvetica have the same widths.
	return bytes.ReplaceAll(out.Bytes(), []byte("Liberation Sans"), []byte("Liberation Sans,Arial,Helvetica,sans-serif")), err
}

func sans(size vg.Length) font.Font {
	return font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}
}

func newPanel(title, xLabel, yLabel string) *plot.Plot {
	p := plot.New()
	p.Title.Text, p.Title.TextStyle.Font, p.Title.Padding = title, sans(13), 6
	p.X.Label.Text, p.Y.Label.Text = xLabel, yLabel
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Label.TextStyle.Font, axis.Tick.Label.Font, axis.Label.Padding = sans(11), sans(10), 4
	}
	grid := plotter.NewGrid()
	grid.Vertical.Color, grid.Horizontal.Color = color.Gray{Y: 220}, color.Gray{Y: 220}
	p.Add(grid)
	return p
}

// panel plots one figure of the curves on logarithmic axes, and tells named how each curve looks.
func panel(title string, curves []curve, figure func(writes) time.Duration, named func(string, ...plot.Thumbnailer)) (*plot.Plot, error) {
	p := newPanel(title, "turns offered per second", "time of a turn, ms")
	for i, c := range curves {
		var xys plotter.XYs
		for _, w := range c.points {
			xys = append(xys, plotter.XY{X: w.rate, Y: figure(w).Seconds() * 1000})
		}
		look, err := addLine(p, i, xys)
		if err != nil {
			return nil, err
		}
		named(c.name, look...)
	}
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Scale, axis.Tick.Marker = plot.LogScale{}, plot.TickerFunc(roundTicks)
		axis.Min, axis.Max, axis.Padding = axis.Min/1.3, axis.Max*1.3, 0
	}
	return p, nil
}

// addLine draws the i-th curve of a panel, and returns its look for a legend.
func addLine(p *plot.Plot, i int, xys plotter.XYs) ([]plot.Thumbnailer, error) {
	colours := []color.RGBA{{0, 114, 178, 255}, {0, 158, 115, 255}, {213, 94, 0, 255}, {90, 90, 90, 255}}
	shapes := []draw.GlyphDrawer{draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, draw.RingGlyph{}}
	line, points, err := plotter.NewLinePoints(xys)
	if err != nil {
		return nil, err
	}
	line.Color, line.Width = colours[i%len(colours)], 1.5
	points.Color, points.Shape, points.Radius = line.Color, shapes[i%len(shapes)], 3
	p.Add(line, points)
	return []plot.Thumbnailer{line, points}, nil
}

// roundTicks marks 1, 2 and 5 times the powers of ten.
func roundTicks(from, to float64) (ticks []plot.Tick) {
	for power := int(math.Floor(math.Log10(from))); math.Pow10(power) <= to; power++ {
		for _, digit := range []float64{1, 2, 5} {
			if v := digit * math.Pow10(power); from <= v && v <= to {
				label := grouped(v)
				if power < 0 {
					label = strconv.FormatFloat(v, 'f', -power, 64)
				}
				ticks = append(ticks, plot.Tick{Value: v, Label: label})
			}
		}
	}
	return ticks
}
