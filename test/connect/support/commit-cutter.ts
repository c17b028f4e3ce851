import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** Relays connections to a test's database, and interrupts one at its next COMMIT statement. */
export async function startCommitCutter(jdbcUrl: string) {
  const port = /:(\d+)\//.exec(jdbcUrl)![1]!
  const sockets = new Set<Socket>()
  let fault: 'before' | 'after' | (() => void) | undefined
  let onCut = () => {}
  let isRefusing = false
  let firstBytes: Buffer | undefined
  const server = createServer({ noDelay: true }, (client) => {
    if (isRefusing) return void client.destroy()
    const database = connect({ host: '127.0.0.1', port: Number(port), noDelay: true })
    const cut = () => [client, database].forEach((socket) => socket.destroy())
    for (const socket of [client, database]) sockets.add(socket.on('error', cut).on('close', cut))
    const interrupt = () => {
      onCut()
      cut()
    }
    let isCommitting = false
    database.on('data', (bytes) => (isCommitting ? interrupt() : client.write(bytes)))
    client.on('data', (bytes: Buffer) => {
      firstBytes ??= bytes
      const due = /COMMIT\0?$/.test(bytes.toString('latin1')) ? fault : undefined
      if (due !== undefined) fault = undefined
      isCommitting = due === 'after'
      if (due === 'before') interrupt()
      else if (typeof due === 'function') due()
      else database.write(bytes)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = jdbcUrl.replace(`:${port}/`, `:${(server.address() as AddressInfo).port}/`)
  return {
    url: `${url}?${url.includes('postgresql') ? 'sslmode' : 'sslMode'}=disable`,
    /** The first bytes that a client has sent. */
    firstBytes: () => firstBytes,
    /**
     * Closes the connection at the next COMMIT, either before the database receives it or before the client gets the
     * response. `first` runs just before the connection closes.
     */
    cutNext: (when: 'before' | 'after', first?: () => void) =>
      new Promise<void>((resolve) => {
        fault = when
        onCut = () => resolve(first?.())
      }),
    /** Closes new connections immediately. */
    refuse: (isOn: boolean) => void (isRefusing = isOn),
    /** Withholds the next COMMIT, so that the transaction stays open. */
    holdNext: () => new Promise<void>((resolve) => (fault = resolve)),
    close: async () => {
      for (const socket of sockets) socket.destroy()
      await once(server.close(), 'close')
    }
  }
}
