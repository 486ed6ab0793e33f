// The lines that Go's layer lists in a failure's final replay, and whom it blames for an error.

import { beforeAll, describe, expect, test } from 'vitest';
import { buildGoProgram } from '../../../../src/cli/drive/program/go.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { writeFiles } from '../lone-program.js';
import { traceRequest } from '../traced.js';
import { Network } from './network.js';
import { BUILD_MS, canBuild } from './project.js';

const ADAPTER = `package main
import ("paxcheck"; "time")
func paxcheckMain() {
	paxcheck.ServeProgram(paxcheck.Program{OnRequest: func(node *paxcheck.Process, value string) {
		if value == "mistake" { _ = node.Nodes[9] }
		if value == "hide" { node.Hide("state-*.txt") }
		if value == "timer of the adapter" { time.Sleep(time.Second) }
		ask(value)
	}})
}`;

const SOURCE = `package main
import ("log"; "net"; "net/http"; "net/rpc"; "os"; "time")
type Acceptor struct{}
func (*Acceptor) Prepare(ballot int, reply *int) error { *reply = ballot; return nil } // method
func answer(w http.ResponseWriter, r *http.Request) { // handler
	if log.SetFlags(0); r.URL.Path == "/body" {
		w.Write([]byte("promise")) // body
	}
}
func main() {
	listener, _ := net.Listen("tcp", ":1")
	rpc.Register(&Acceptor{})
	go rpc.Accept(listener)
	http.ListenAndServe(":2", http.HandlerFunc(answer)) // serve
}
func send(c net.Conn) {
	c.Write([]byte("prepare")) // helper
}
func ask(kind string) {
	switch kind {
	case "udp":
		c, _ := net.Dial("udp", "n2:3")
		send(c) // caller
		log.SetFlags(0)
		log.Printf("sent") // log
	case "go":
		c, _ := net.Dial("udp", "n2:3")
		go func() { // outer
			go send(c) // inner
		}()
	case "channel":
		c, _ := net.Dial("udp", "n2:3")
		work := make(chan int)
		go func() {
			for range work { send(c) } // worker
		}()
		work <- 1
	case "timer of a sleep":
		time.Sleep(time.Second) // sleep
	case "timer of a ticker":
		ticker := time.NewTicker(time.Second) // ticker
		<-ticker.C
	case "timer that is reset":
		timer := time.AfterFunc(time.Hour, func() {})
		timer.Reset(time.Second) // reset
	case "timer of a socket":
		c, _ := net.Dial("udp", "n2:3")
		c.SetDeadline(time.Now().Add(time.Second))
		c.Read(make([]byte, 1)) // read
	case "rpc":
		client, _ := rpc.Dial("tcp", "n2:1")
		client.Call("Acceptor.Prepare", 1, new(int)) // call
	case "body", "empty":
		http.Get("http://n2:2/" + kind) // get
	case "cgo":
		log.Fatal("Binary was compiled with 'CGO_ENABLED=0', go-sqlite3 requires cgo to work. This is a stub")
	case "state", "hide":
		old, _ := os.ReadFile("state-1.txt")
		os.WriteFile("state-1.txt", append(old, "new"...), 0o644)
		saved, _ := os.ReadFile("state-1.txt")
		log.Print("saved ", string(saved))
	}
}`;

describe.skipIf(!canBuild)('a Go program', () => {
  const folder = temporaryFolder();
  let executable: string;

  beforeAll(async () => {
    const files = { 'go.mod': 'module node\ngo 1.26\n', 'state-1.txt': 'old' };
    writeFiles(folder, { ...files, 'adapter.go': ADAPTER, 'node.go': SOURCE });
    executable = (await buildGoProgram(`${folder}/adapter.go`, folder)).command[0]!;
  }, BUILD_MS);

  test.each([
    ['udp', ['helper < caller', 'sent: log']],
    ['go', ['helper < inner < outer']],
    ['channel', ['helper < worker']],
    ['rpc', ['call', 'method']],
    ['body', ['get', 'body < serve']],
    ['empty', ['get', 'handler']],
    ['timer of a sleep', ['sleep']],
    ['timer of a ticker', ['ticker']],
    ['timer that is reset', ['reset']],
    ['timer of a socket', ['read']],
    ['timer of the adapter', ['adapter.go:7']],
  ])('has its lines listed: %s', async (kind, expected) => {
    expect(await traceRequest(`exec '${executable}'`, SOURCE, kind)).toEqual(expected);
  });

  test.each([
    ['mistake', /^failure: panic: .*index out of range.*adapter\.go:5/s],
    ['cgo', /^limit: n1 needs cgo.*modernc\.org\/sqlite/],
    ['state', /^limit: .*node\.Hide\("state-\*\.txt"\)/],
  ])('is not blamed for: %s', async (kind, message) => {
    const { n1 } = await Network.start(executable);
    await expect(n1.type(kind)).rejects.toThrow(message);
  });

  test('sees only its own state once the old one is hidden', async () => {
    const { n1 } = await Network.start(executable);
    await n1.type('hide', 'hide');
    await expect.poll(() => n1.stderr).toMatch(/saved new\n.*saved newnew\n/);
  });
});
