package main

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/anishathalye/porcupine"
)

// This is the input of an operation on a register or on the string under a key. None stands for a register that was never written.
type asked struct {
	f        string
	key      string
	from, to int
	text     string
}

// This is the output of an operation. Its other fields mean nothing if the outcome is unknown.
type answered struct {
	unknown bool
	refused bool
	value   int
	text    string
}

const none = -1

var seed = maphash.MakeSeed()

// This model matches the compare-and-set register of porcupine-ts. Porcupine requires every step of an operation with unknown
// outcome to be legal, so such a compare-and-set leaves the register unchanged if its comparison fails.
var casRegister = porcupine.Model{
	Init: func() any { return none },
	Step: func(state, input, output any) (bool, any) {
		now, in, out := state.(int), input.(asked), output.(answered)
		switch in.f {
		case "read":
			return out.unknown || out.value == now, state
		case "write":
			return true, in.to
		default:
			fits := now == in.from
			if !out.unknown && fits == out.refused {
				return false, state
			}
			if fits {
				return true, in.to
			}
			return true, state
		}
	},
	Hash: func(state any) uint64 { return uint64(state.(int)) },
}

// This model holds one string for each key, and its histories are partitioned by key.
var kv = porcupine.Model{
	PartitionEvent: func(history []porcupine.Event) [][]porcupine.Event {
		byKey := map[string][]porcupine.Event{}
		keyOf := map[int]string{}
		for _, event := range history {
			if event.Kind == porcupine.CallEvent {
				keyOf[event.Id] = event.Value.(asked).key
			}
			byKey[keyOf[event.Id]] = append(byKey[keyOf[event.Id]], event)
		}
		parts := make([][]porcupine.Event, 0, len(byKey))
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		now, in, out := state.(string), input.(asked), output.(answered)
		switch in.f {
		case "get":
			return out.unknown || out.text == now, state
		case "put":
			return true, in.text
		default:
			return true, now + in.text
		}
	},
	Hash: func(state any) uint64 { return maphash.String(seed, state.(string)) },
}

// Returns a copy of the model that counts the calls of Step, together with access to that count.
func counting(model porcupine.Model) (porcupine.Model, func() int64) {
	var steps atomic.Int64
	step := model.Step
	model.Step = func(state, input, output any) (bool, any) {
		steps.Add(1)
		return step(state, input, output)
	}
	return model, steps.Load
}
