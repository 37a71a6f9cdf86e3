// Hands a job to one of two workers, with a transaction, a lease and a watch.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const key = "jobs/go"

func main() {
	if len(os.Args) != 2 {
		log.Fatal("give the URL of a node, such as http://127.0.0.1:2379")
	}
	client := must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:]}))
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	must(client.Put(ctx, key, "waiting"))
	job := must(client.Get(ctx, key)).Kvs[0]
	fmt.Printf("the job is %s\n", job.Value)

	// The comparison and the write are one step, so only one worker gets the job.
	for _, worker := range []string{"ann", "bob"} {
		claim := client.Txn(ctx).
			If(clientv3.Compare(clientv3.Value(key), "=", "waiting")).
			Then(clientv3.OpPut(key, worker))
		if must(claim.Commit()).Succeeded {
			fmt.Println(worker, "has the job")
		}
	}

	// The key ends with its lease, after 60 s.
	lease := must(client.Grant(ctx, 60))
	must(client.Put(ctx, key, "done", clientv3.WithLease(lease.ID)))

	// A watch can begin in the past, so it misses no change since the read.
	for response := range client.Watch(ctx, key, clientv3.WithRev(job.ModRevision+1)) {
		for _, event := range must(response.Events, response.Err()) {
			fmt.Printf("changed to %s\n", event.Kv.Value)
			if string(event.Kv.Value) == "done" {
				return
			}
		}
	}
	log.Fatal(ctx.Err())
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}
