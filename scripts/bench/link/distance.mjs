import { once } from 'node:events'
import { connect, createServer } from 'node:net'

/**
 * Starts a proxy that delays each direction by half of `route.roundTripMs`. Like TCP, it lets each connection have at
 * most `route.windowBytes` unacknowledged. The caller may change `route` between connections.
 */
export async function startDistance(port, targetPort, route) {
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: '127.0.0.1', port: targetPort, noDelay: true })
    relay(client, target, route)
    relay(target, client, route)
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  server.unref()
}

function relay(from, to, { roundTripMs, windowBytes }) {
  let inFlight = 0
  const send = () => {
    while (inFlight < windowBytes) {
      const chunk = from.read(Math.min(from.readableLength, windowBytes - inFlight) || undefined)
      if (chunk === null) return
      inFlight += chunk.length
      setTimeout(() => to.write(chunk), roundTripMs / 2)
      setTimeout(() => {
        inFlight -= chunk.length
        send()
      }, roundTripMs)
    }
  }
  from.on('readable', send)
  from.on('error', () => {})
  from.on('close', () => setTimeout(() => to.destroy(), roundTripMs))
}
