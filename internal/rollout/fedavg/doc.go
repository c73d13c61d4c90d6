// Package fedavg averages what several nodes have learned, weighted by the examples that each had (federated averaging).
//
// Models are files in the format safetensors: named tensors, of which nothing is carried out. An update that cannot be
// read, has other tensors than the model that was trained, or holds a number that is not finite has no effect.
// The change of a single one counts [MostNorm] times the usual change at most.
//
// The node that averages sees each update: nothing here keeps it from learning about the examples.
//
// The package is pure.
//
// Source: McMahan et al., Communication-Efficient Learning of Deep Networks from Decentralized Data, 2017;
// https://github.com/huggingface/safetensors for the format.
package fedavg
