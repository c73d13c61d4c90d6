package scripted

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
)

const (
	defaultDimensions = 8
	maxDimensions     = 4096
	maxInputs         = 2048
)

// embed answers a request for embeddings. An input counts as one token.
func embed(w http.ResponseWriter, body *json.Decoder) error {
	asked := struct {
		Model      string
		Input      any
		Dimensions int
		Format     string `json:"encoding_format"`
	}{Dimensions: defaultDimensions}
	if err := body.Decode(&asked); err != nil {
		return refuse(w, err)
	}
	inputs := inputsOf(asked.Input)
	if len(inputs) == 0 || len(inputs) > maxInputs || asked.Dimensions < 1 || asked.Dimensions > maxDimensions {
		return refuse(w, fmt.Errorf("want 1 to %d inputs and 1 to %d dimensions", maxInputs, maxDimensions))
	}
	data := make([]object, len(inputs))
	for i, input := range inputs {
		v := vector(input, asked.Dimensions)
		data[i] = object{"object": "embedding", "index": i, "embedding": v}
		if asked.Format == "base64" {
			packed, err := binary.Append(nil, binary.LittleEndian, v)
			if err != nil {
				return err
			}
			data[i]["embedding"] = packed
		}
	}
	usage := object{"prompt_tokens": len(inputs), "total_tokens": len(inputs)}
	return json.NewEncoder(w).Encode(object{"object": "list", "model": asked.Model, "data": data, "usage": usage})
}

// inputsOf returns the inputs in a text, a list of tokens, or a list of either.
func inputsOf(input any) []any {
	_, single := input.(string)
	list, _ := input.([]any)
	if len(list) > 0 {
		_, single = list[0].(float64)
	}
	if single {
		return []any{input}
	}
	return list
}

// vector returns a unit vector that depends only on the input. Similar inputs do not get similar vectors.
func vector(input any, dimensions int) []float32 {
	rng := rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, input))))
	v, length := make([]float32, dimensions), 0.0
	for i := range v {
		x := rng.NormFloat64()
		v[i], length = float32(x), math.Hypot(length, x)
	}
	for i := range v {
		v[i] /= float32(length)
	}
	return v
}
