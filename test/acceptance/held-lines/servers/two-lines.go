// Logs two lines in a row, ten times a second, through the standard logger.
package main

import (
	"log"
	"math/rand"
	"time"
)

func main() {
	for range time.Tick(100 * time.Millisecond) {
		id := rand.Int63()
		log.Println("first", id)
		log.Println("second", id)
	}
}
