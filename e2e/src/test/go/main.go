// Clients for ApplicationsIT. Each has a connection, two watches, a lease and a lock, and handles no error itself.
// They print a line for each thing that their application notices.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

func main() {
	endpoint := flag.String("endpoint", "", "URL of the cluster")
	secret := flag.String("secret", "", "folder with ca.crt, tls.crt and tls.key")
	clients := flag.Int("clients", 2, "number of clients; two share a lock")
	flag.Parse()

	files := transport.TLSInfo{
		TrustedCAFile: filepath.Join(*secret, "ca.crt"),
		CertFile:      filepath.Join(*secret, "tls.crt"),
		KeyFile:       filepath.Join(*secret, "tls.key"),
	}
	config := clientv3.Config{Endpoints: []string{*endpoint}, TLS: must(files.ClientConfig()), Logger: zap.NewNop()}
	for number := range *clients {
		run(must(clientv3.New(config)), number)
	}
	must(io.Copy(io.Discard, os.Stdin))
}

func run(client *clientv3.Client, number int) {
	ctx := context.Background()
	name := fmt.Sprint("go-", number)
	go watch(name, client.Watch(ctx, "tick"))
	go watch(name, client.Watch(ctx, "quiet/", clientv3.WithPrefix()))
	go read(name, client)

	session := must(concurrency.NewSession(client, concurrency.WithTTL(10)))
	must(client.Put(ctx, "alive/"+name, "", clientv3.WithLease(session.Lease())))
	go func() {
		<-session.Done()
		fmt.Println(name, "has lost its lease")
	}()

	lock := concurrency.NewMutex(session, fmt.Sprint("lock/go-", number/2))
	if number%2 == 1 {
		go func() { fmt.Println(name, "no longer waits for its lock:", lock.Lock(ctx)) }()
	} else if err := lock.Lock(ctx); err != nil {
		log.Fatal(err)
	}
}

func watch(name string, responses clientv3.WatchChan) {
	var version int64
	for response := range responses {
		if response.Err() != nil {
			fmt.Println(name, "has lost a watch:", response.Err())
		}
		for _, event := range response.Events {
			if version != 0 && event.Kv.Version != version+1 {
				fmt.Println(name, "got version", event.Kv.Version, "after", version)
			}
			version = event.Kv.Version
			if string(event.Kv.Value) == "last" {
				fmt.Println("last")
			}
		}
	}
	fmt.Println(name, "has a closed watch")
}

func read(name string, client *clientv3.Client) {
	for range time.Tick(20 * time.Second) {
		if _, err := client.Get(context.Background(), "tick"); err != nil {
			fmt.Println(name, "cannot read:", err)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
