// Uses the log's file adapter to send part of a file to a loopback socket, and prints the results as JSON. The file
// is evicted from the page cache, cached again, extended beyond its first memory mapping, and finally closed.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { nodeFileSystem } from '../../../packages/broker/log/dist/index.js'

const [path] = process.argv.slice(2)
const server = createServer().listen(0, '127.0.0.1')
await once(server, 'listening')
const client = connect(server.address().port, '127.0.0.1')
const [socket] = await once(server, 'connection')
server.close()

const file = await nodeFileSystem.open(path, 'create')
await file.write([Buffer.alloc(4 << 20, '0123456789')], 0)
await file.sync()
// oxlint-disable-next-line no-underscore-dangle -- Node has no public API for the descriptor
const descriptor = () => socket._handle.fd
const send = () => file.sendTo(descriptor, 8195, 12)
const countMappings = () => readFileSync('/proc/self/maps', 'utf8').split(path).length - 1
const wasSendable = await file.isSendable(8195, 12)
execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none'])
const evicted = await send()
await file.read(Buffer.alloc(1 << 20), 0)
const cached = await send()
const peeked = Buffer.alloc(3)
await file.readSendable(peeked, 8195)
const farPosition = 200 << 20
await file.write([Buffer.from('far')], farPosition)
const far = await file.sendTo(descriptor, farPosition, 3)
const mappings = countMappings()
await file.close()
const readAfterClose = await file.readSendable(peeked, 0)
const closed = await send()
socket.end()
const received = Buffer.concat(await client.toArray()).toString()
const sent = { wasSendable, cached, evicted, far, closed, received }
const left = { readAfterClose, mappingsAfterClose: countMappings() }
console.log(JSON.stringify({ ...sent, peeked: peeked.toString(), mappings, ...left }))
