package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"time"
)

const httpPort, raftPort = ":8080", ":7200"

var self, peers = os.Getenv("NAME"), strings.Split(os.Getenv("PEERS"), ",")

type operation struct {
	F, Key string
	Value  json.RawMessage
}

// A refusal is the error of an operation that did not happen, and never will.
type refusal struct{ error }

// api answers with status 200 and the result, 421 for a refusal, or 504 if the outcome is unknown.
func api(execute func(operation) (any, error)) http.Handler {
	routes := http.NewServeMux()
	route := func(pattern, f string) {
		routes.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			o := operation{F: f, Key: r.PathValue("key")}
			if f != "read" && json.NewDecoder(r.Body).Decode(&o.Value) != nil {
				http.Error(w, "the body must be JSON", http.StatusBadRequest)
				return
			}
			switch result, err := execute(o); {
			case err == nil:
				json.NewEncoder(w).Encode(result)
			case errors.As(err, new(refusal)):
				http.Error(w, err.Error(), http.StatusMisdirectedRequest)
			default:
				http.Error(w, err.Error(), http.StatusGatewayTimeout)
			}
		})
	}
	route("GET /kv/{key...}", "read")
	route("PUT /kv/{key...}", "write")
	for _, f := range []string{"cas", "append", "add", "remove"} {
		route("POST /"+f+"/{key...}", f)
	}
	return routes
}

// forwarding passes a follower's requests to its leader. A request makes at most one hop, so it cannot circle.
func forwarding(leader func() string, local http.Handler) http.Handler {
	transport := &http.Transport{MaxIdleConnsPerHost: 16}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := cmp.Or(leader(), self)
		if host == self || r.Header.Get("X-Forwarded-For") != "" {
			local.ServeHTTP(w, r)
			return
		}
		limited, cancel := context.WithTimeout(r.Context(), 5*time.Second)
		defer cancel()
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: host + httpPort})
		proxy.Transport = transport
		proxy.ServeHTTP(w, r.WithContext(limited))
	})
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
