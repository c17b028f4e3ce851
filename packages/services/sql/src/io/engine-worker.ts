// Runs DuckDB for the query process. A table function is synchronous and must block until its records arrive, so it
// cannot run on the thread that fetches them.
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads'
import type { DuckDBResult, DuckDBType } from '@duckdb/node-api'
import { asError } from '@gregor/base'
import type { Column } from '../engine/database.ts'
import { type EngineOptions, SCAN_FUNCTION, type TextRows } from '../query/engine.ts'
import { DuckDatabase } from './duckdb.ts'
import { engineModule } from './engine-module.ts'
import type { EngineCall, EngineCalls, EngineReply, ScanReply, ScanRequest } from './engine-messages.ts'
import { fillChunk } from './fill-chunk.ts'

const { scans, replies } = workerData as { readonly scans: MessagePort; readonly replies: Int32Array }
const { api } = engineModule()

let db: DuckDatabase
let result: DuckDBResult | undefined
let passes = 0
/** One chunk of a result may have 2,048 large rows, so it is returned in parts of about this length. */
const TEXT_LENGTH_MAX = 1 << 20
let pending: Generator<TextRows, undefined> | undefined

function pull(request: ScanRequest): ScanReply {
  Atomics.store(replies, 0, 0)
  // oxlint-disable-next-line unicorn/require-post-message-target-origin
  scans.postMessage(request)
  Atomics.wait(replies, 0, 0)
  return receiveMessageOnPort(scans)!.message as ScanReply
}

async function typesOf(columns: readonly Column[]): Promise<DuckDBType[]> {
  return (await db.connection.run(`SELECT ${columns.map(({ type }) => `NULL::${type}`).join(', ')}`)).columnTypes()
}

function* partsOf(column: {
  readonly itemCount: number
  getItem(row: number): unknown
}): Generator<TextRows, undefined> {
  for (let row = 0; row < column.itemCount;) {
    const first = row
    let text = ''
    while (row < column.itemCount && text.length < TEXT_LENGTH_MAX) text += column.getItem(row++) as string
    yield { count: row - first, text }
  }
}

const calls: EngineCalls = {
  open: async (options: EngineOptions) => void (db = await DuckDatabase.open(options)),
  run: (sql) => db.run(sql),
  rows: (sql, values) => db.rows(sql, values),
  columnsOf: (select) => db.columnsOf(select),
  append: (table, chunks) => db.append(table, chunks),
  async setSources(sources) {
    const types: DuckDBType[][] = []
    for (const columns of sources) types.push(await typesOf(columns))
    const scan = api.DuckDBTableFunction.create({
      name: SCAN_FUNCTION,
      parameterTypes: [api.INTEGER],
      supportsProjectionPushdown: true,
      bindFunction(info) {
        const source = info.getParameter(0) as number
        for (const [index, { name }] of sources[source]!.entries()) info.addResultColumn(name, types[source]![index]!)
        info.setBindData({ source })
      },
      initFunction(info) {
        const { source } = info.bindData as { source: number }
        const columns = info.getColumnIndexes().map((index) => sources[source]![index]!.name)
        info.setInitData({ source, pass: passes++, columns } satisfies ScanRequest)
      },
      mainFunction(info, output) {
        const reply = pull(info.initData as ScanRequest)
        if (reply === 'failed') info.setError('The scan failed.')
        else if (reply === 'finished') output.rowCount = 0
        else fillChunk(output, reply)
      }
    })
    db.connection.registerTableFunction(scan)
  },
  start: async (select) => void (result = await db.connection.stream(select)),
  async next() {
    const part = pending?.next().value
    if (part !== undefined) return part
    const chunk = await result!.fetchChunk()
    if (chunk === null || chunk.rowCount === 0) return undefined
    pending = partsOf(chunk.getColumnVector(0))
    return pending.next().value
  },
  async close() {
    result = pending = undefined
    db.close()
  }
}

let queue = Promise.resolve()
parentPort!.on('message', ({ id, method, input }: EngineCall) => {
  // The query that is given up may be far from its end.
  if (method === 'close') db.connection.interrupt()
  queue = queue
    .then(() => (calls[method] as (...input: unknown[]) => Promise<unknown>)(...input))
    .then(
      (value): EngineReply => ({ id, value }),
      (error: unknown): EngineReply => ({ id, error: asError(error).message })
    )
    // oxlint-disable-next-line unicorn/require-post-message-target-origin
    .then((reply) => parentPort!.postMessage(reply))
})
