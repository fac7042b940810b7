package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/url"
	"os"
	"time"
)

type operation struct {
	ID, Key, Value json.RawMessage
	F              string
	DeadlineMs     float64
}

// runClient reads one operation a line, sends each once to its own node, and prints one answer a line.
func runClient(target string) {
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); ; {
		var op operation
		err := in.Decode(&op)
		if err == io.EOF {
			return
		}
		must(err)
		answer := perform(target, op)
		answer["id"] = op.ID
		must(out.Encode(answer))
	}
}

func perform(target string, op operation) map[string]any {
	limit := time.Duration(op.DeadlineMs * float64(time.Millisecond))
	if op.F == "status" {
		status, err := call(context.Background(), oneShot, "GET", "http://"+target+"/status", nil, limit)
		if err != nil {
			return map[string]any{"type": "fail", "error": err.Error()}
		}
		return map[string]any{"type": "ok", "value": json.RawMessage(status)}
	}
	if _, ok := routes[op.F]; !ok {
		return map[string]any{"type": "fail", "error": "the store has no " + op.F}
	}
	c := command{F: op.F}
	if json.Unmarshal(op.Key, &c.Key) != nil {
		c.Key = string(op.Key) // The key is a number.
	}
	if op.F != "read" && json.Unmarshal(op.Value, &c.Value) != nil {
		return map[string]any{"type": "fail", "error": "the value must be an integer"}
	}
	value, err := sendCommand(context.Background(), target, c, limit)
	if err == nil {
		return map[string]any{"type": "ok", "value": value}
	}
	// A read changes nothing, so without an answer it failed. Anything else may have happened, unless it was refused.
	if op.F == "read" || errors.Is(err, errRefused) {
		return map[string]any{"type": "fail", "error": err.Error()}
	}
	return map[string]any{"type": "info", "error": err.Error()}
}

func sendCommand(ctx context.Context, address string, c command, limit time.Duration) (json.RawMessage, error) {
	var body []byte
	if c.F != "read" {
		body = encode(c.Value)
	}
	route := routes[c.F]
	return call(ctx, oneShot, route[0], "http://"+address+"/"+route[1]+"/"+url.PathEscape(c.Key), body, limit)
}
