// The client of docs/guide/test-your-own-system.md in Go. Build it with `go build client.go` and test with --client ./client
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"
)

func main() {
	// Go sends a request again only over a reused connection. Without Proxy it ignores the proxies of the environment.
	transport := &http.Transport{DisableKeepAlives: true}
	var o struct {
		ID, Value, DeadlineMs int
		F, Key                string
	}
	for operations := json.NewDecoder(os.Stdin); operations.Decode(&o) == nil; {
		method, body, problem := "GET", "", "fail" // a read changes nothing, so without an answer it failed
		if o.F == "write" {
			method, body, problem = "PUT", fmt.Sprint(o.Value), "info" // it may have happened: nobody knows
		}
		request, _ := http.NewRequest(method, "http://"+os.Getenv("ORDEAL_TARGET")+"/kv/"+o.Key, strings.NewReader(body))
		client := http.Client{Transport: transport, Timeout: time.Duration(o.DeadlineMs) * time.Millisecond}
		answer := map[string]any{"id": o.ID, "type": "ok"}
		response, err := client.Do(request)
		if err == nil {
			err = json.NewDecoder(response.Body).Decode(&o.Value)
			response.Body.Close()
		}
		if err != nil || response.StatusCode != 200 {
			answer["type"], answer["error"] = problem, fmt.Sprint("no answer with status 200: ", err)
		} else if o.Value != 0 {
			answer["value"] = o.Value // 0: nothing was written
		}
		json.NewEncoder(os.Stdout).Encode(answer)
	}
}
