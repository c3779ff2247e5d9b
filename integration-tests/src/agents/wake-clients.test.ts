/**
 * Tests that a client whose server lost power gets a TCP reset after the server's address has moved
 * to another node, instead of waiting for a reply.
 */
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { installation } from "@quorate/fixtures/installation";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";
import { canCompareAgents } from "./compare-agents.ts";

const AGENT = join(installation.root, "deploy/ocf/quorate/IPaddr2");
const PORT = 3_334;
/**
 * A script that connects the sandbox, a client and the previous owner of the address to one bridge.
 */
const BOOT = `
  ip link add lan0 type bridge
  ip addr add 192.0.2.1/24 dev lan0
  ip addr add 2001:db8::1/64 dev lan0 nodad
  ip link set lan0 up
  for name in client old; do
    ip netns add $name
    ip link add to-$name type veth peer name eth0 netns $name
    ip link set to-$name master lan0 up
    ip -n $name link set eth0 up
  done
  ip -n client addr add 192.0.2.9/24 dev eth0
  ip -n client addr add 2001:db8::9/64 dev eth0 nodad
  ip -n old addr add 192.0.2.7/24 dev eth0
  ip -n old addr add 2001:db8::7/64 dev eth0 nodad`;
/** A Perl server that accepts connections and never answers. */
const SERVE = `
  use Socket qw(:all);
  socket(my $s, AF_INET6, SOCK_STREAM, 0); setsockopt($s, SOL_SOCKET, SO_REUSEADDR, 1);
  bind($s, pack_sockaddr_in6(${PORT}, IN6ADDR_ANY)) or die $!; listen($s, 5); print "ready\\n"; close STDOUT;
  my @kept; while (accept(my $c, $s)) { push @kept, $c }`;
/** A client that prints its port, sends a request, and prints the error that ends its wait. */
const ASK = `
  use Socket qw(:all); $| = 1;
  my $to = $ARGV[0] =~ /:/ ? pack_sockaddr_in6(${PORT}, inet_pton(AF_INET6, $ARGV[0])) : pack_sockaddr_in(${PORT}, inet_aton($ARGV[0]));
  socket(my $s, $ARGV[0] =~ /:/ ? AF_INET6 : AF_INET, SOCK_STREAM, 0); connect($s, $to) or die $!;
  my $own = getsockname($s); print unpack("x2 n", $own), "\\n";
  syswrite($s, "question"); sysread($s, my $answer, 9) // print "$!\\n";`;

let machine: AgentSandbox;
beforeEach(async () => {
  if (!canCompareAgents) return;
  machine = await startAgentSandbox();
  await machine.shell(BOOT);
});
afterEach(() => machine?.remove());

const start = (ip: string): string =>
  `HA_RSCTMP=/run/agents OCF_RESOURCE_INSTANCE=a OCF_RESKEY_ip=${ip} ${AGENT} start`;

test.runIf(canCompareAgents).each([
  { ip: "192.0.2.7", address: "c0000207", client: "c0000209" },
  {
    ip: "2001:db8::7",
    address: "20010db8000000000000000000000007",
    client: "20010db8000000000000000000000009",
  },
])(
  "$ip: resets a waiting client once the server listens on the new node",
  async ({ ip, address, client }) => {
    const text = await machine.shell(`
    mkdir -p agents/clients
    ip netns exec old perl -e '${SERVE}' >served &
    until grep -q ready served; do sleep 0.02; done
    ip netns exec client perl -e '${ASK}' ${ip} >asked &
    until [ -s asked ]; do sleep 0.02; done
    sleep 0.2
    ip link del to-old
    echo "${client} $(cat asked) ${PORT}" >agents/clients/${address}
    ${start(ip)}
    sleep 1
    echo "without a server: $(sed 1d asked)"
    perl -e '${SERVE}' >served2 &
    for try in $(seq 300); do [ "$(wc -l <asked)" -lt 2 ] || break; sleep 0.01; done
    echo "with one: $(sed 1d asked)"`);
    expect(text).toBe("without a server: \nwith one: Connection reset by peer\n");
  },
);
