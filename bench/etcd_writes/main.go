// A closed loop of writes to etcd's leader over gRPC, as `parley load --mix 0:1:0` makes them: 1,000 keys, values of
// 100 bytes, one second of warm-up. Prints the same metrics. Arguments: CLIENTS SECONDS ENDPOINT...
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sort"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// A follower would forward each write, which costs etcd a hop.
func connectToLeader(endpoints []string) *clientv3.Client {
	for limit := time.Now().Add(30 * time.Second); time.Now().Before(limit); time.Sleep(100 * time.Millisecond) {
		for _, endpoint := range endpoints {
			client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}})
			must(err)
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			status, err := client.Status(ctx, endpoint)
			cancel()
			if err == nil && status.Leader == status.Header.MemberId {
				return client
			}
			client.Close()
		}
	}
	log.Fatal("etcd elected no leader")
	return nil
}

func main() {
	clients, err := strconv.Atoi(os.Args[1])
	must(err)
	seconds, err := strconv.ParseFloat(os.Args[2], 64)
	must(err)
	client := connectToLeader(os.Args[3:])
	from := time.Now().Add(time.Second)
	until := from.Add(time.Duration(seconds * float64(time.Second)))
	ctx, cancel := context.WithDeadline(context.Background(), until.Add(30*time.Second))
	defer cancel()
	measured := make([][]float64, clients)
	var group sync.WaitGroup
	for id := range measured {
		group.Add(1)
		go func(id int) {
			defer group.Done()
			for asked := time.Now(); asked.Before(until); asked = time.Now() {
				_, err := client.Put(ctx, fmt.Sprint("k", rand.Intn(1000)), fmt.Sprintf("%0100d", asked.UnixNano()))
				must(err)
				if asked.After(from) {
					measured[id] = append(measured[id], time.Since(asked).Seconds()*1000)
				}
			}
		}(id)
	}
	group.Wait()
	var all []float64
	for _, latencies := range measured {
		all = append(all, latencies...)
	}
	sort.Float64s(all)
	fmt.Printf(`{"operations_per_second": %f, "latency_ms_p50": %f, "latency_ms_p99": %f}`+"\n",
		float64(len(all))/seconds, all[len(all)/2], all[len(all)*99/100])
}
