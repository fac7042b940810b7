/**
 * This fault family drops Kafka's replies to clients, while their requests still arrive and take effect. It drops
 * packets with a payload that go from the client port to the network's gateway, where the clients are. Healing flushes
 * the rules but keeps the chain, because removing a hook would drop the packets that are queued in the namespace.
 */
const PORT = 9092
/** Longer packets carry a payload: a bare TCP acknowledgement has 52 bytes, and a SYN-ACK has 60. */
const BARE = 60

const bash = (script) => ['bash', '-c', script]
const CHAIN = 'ip replies_lost output'

const DROP = `
gateway=$(ip route | sed -n 's/^default via \\([0-9.]*\\).*/\\1/p')
nft add table ip replies_lost
nft 'add chain ${CHAIN} { type filter hook output priority 0; }'
nft flush chain ${CHAIN}
nft add rule ${CHAIN} ip daddr $gateway tcp sport ${PORT} ip length '>' ${BARE} counter drop`

/** This script prints the number of dropped replies, and succeeds if at least one was dropped. */
const IS_LOSING = `
for i in $(seq 20); do
  lost=$(nft list chain ${CHAIN} | sed -n 's/.*counter packets \\([0-9]*\\).*/\\1/p')
  [ "\${lost:-0}" -gt 0 ] && break
  sleep 0.1
done
echo "{ \\"lost\\": \${lost:-0} }"
[ "\${lost:-0}" -gt 0 ]`

const PASS = `nft flush chain ${CHAIN} 2>/dev/null || true`

export default {
  type: 'replies-lost',
  summary: 'loses what brokers answer to clients',
  needs: ['exec'],
  targets: ['leader', 'all'],
  plan: (_random, target) => ({ type: 'replies-lost', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'exec', do: 'run', nodes: hit, command: bash(DROP) }],
  verify: ({ hit }) => [{ port: 'exec', nodes: hit, command: bash(IS_LOSING) }],
  heal: ({ hit }) => [{ port: 'exec', do: 'run', nodes: hit, command: bash(PASS) }],
}
