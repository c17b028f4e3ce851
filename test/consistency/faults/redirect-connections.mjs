// This module is preloaded into each broker process. It redirects RPC connections between brokers through proxies. Each
// pair of brokers has its own proxy, so each link can be cut separately. GREGOR_TEST_LINKS has the mapping:
// {"<broker>": {"<RPC port>": <proxy port>}}.
import { Socket } from 'node:net'
import process from 'node:process'
import { ownBroker } from './own-broker.mjs'

const ports = JSON.parse(process.env.GREGOR_TEST_LINKS ?? '{}')[ownBroker] ?? {}
// oxlint-disable-next-line typescript/unbound-method -- it is called with the socket's own `this` below
const connect = Socket.prototype.connect

Socket.prototype.connect = function connectByProxy(...args) {
  // net.connect passes its arguments as one array, with the options first.
  const list = Array.isArray(args[0]) ? args[0] : args
  const proxy = ports[list[0]?.port]
  if (proxy !== undefined) list[0] = { ...list[0], port: proxy }
  return connect.apply(this, args)
}
