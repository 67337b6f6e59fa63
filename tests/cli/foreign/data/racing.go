// A lone node for unique-ids with a goroutine per request. The argument "unlocked" or "reversed" seeds a bug.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
)

type message struct {
	Src, Dest string
	Body      struct {
		Type string
		ID   int `json:"msg_id"`
	}
}

var locks [2]sync.Mutex
var counts = map[int]int{}

func next(first int) int {
	if os.Args[1] != "reversed" {
		first = 0
	}
	if os.Args[1] != "unlocked" {
		locks[first].Lock()
		defer locks[first].Unlock()
		locks[1-first].Lock()
		defer locks[1-first].Unlock()
	}
	count := counts[0] + 1
	counts[0] = count
	return count
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		go func() {
			fmt.Printf(`{"src":%q,"dest":%q,"body":{"type":"%s_ok","in_reply_to":%d,"id":%d}}`+"\n",
				m.Dest, m.Src, m.Body.Type, m.Body.ID, next(m.Body.ID%2))
		}()
	}
}
