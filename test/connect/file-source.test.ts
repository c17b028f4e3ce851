import {
  appendFileSync,
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
  writeSync
} from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { fileSourcePlugins } from '../../packages/services/connect/src/connectors/file-source/plugins.ts'
import { fileSource } from '../../packages/services/connect/src/connectors/file-source/source.ts'
import type { ConnectRecord, SourceOffset } from '../../packages/services/connect/src/kit/index.ts'
import { plainJson } from '../../packages/services/connect/src/values/plain-json.ts'
import { testContext } from './support/context.ts'
import { type FileServer, startFileServer, type TransportName } from './support/file-servers.ts'

const names = ['local', 'sftp', 'ftps'] as const
const servers = {} as Record<TransportName, FileServer>
beforeAll(() => Promise.all(names.map(async (name) => (servers[name] = await startFileServer(name)))))
afterAll(() => Promise.all(Object.values(servers).map((server) => server.stop())))

interface Run {
  /** The task stops after this many listings. */
  readonly listings?: number
  readonly afterListing?: (count: number) => void
  /** Called for each batch. If it returns 'before' or 'after', the task is killed before or after the commit. */
  readonly onBatch?: (count: number) => 'before' | 'after' | undefined | void
  readonly tolerates?: boolean
}

/** A connector with its own directory. It stores what the runtime would have committed. */
class Connector {
  readonly directory: string
  readonly records: ConnectRecord[] = []
  readonly letters: string[] = []
  readonly offsets = new Map<unknown, SourceOffset>()
  details: Record<string, unknown> = {}
  daysLater = 0
  readonly #config: Record<string, string>

  constructor(given: Record<string, string> = {}, server = servers.local) {
    this.directory = mkdtempSync(join(server.directory, 'in-'))
    this.#config = { ...server.config, directory: this.directory, topic: 'orders', format: 'jsonl', ...given }
  }

  get values(): string[] {
    return this.records.map(({ valueSchema, value }) => plainJson(valueSchema, value))
  }

  path(name: string): string {
    return join(this.directory, name)
  }

  write(name: string, content: string): void {
    writeFileSync(this.path(name), content)
  }

  /**
   * Runs a task. The task's clock advances by one minute between directory listings. Returns false if the task was
   * killed.
   */
  async run({ listings = 2, afterListing, onBatch, tolerates = false }: Run = {}): Promise<boolean> {
    const context = testContext(fileSourcePlugins[0]!, this.#config, { tolerates })
    this.details = context.details
    let [listed, batches] = [0, 0]
    const pause = async (): Promise<void> => (++listed < listings ? afterListing?.(listed) : context.stop())
    const clock = { wallMs: () => Date.now() + this.daysLater * 86_400_000, monotonicMs: () => listed * 60_000 }
    for await (const { records, offsets, onCommitted } of fileSource.read({ ...context, pause, clock }, [
      ...this.offsets.values()
    ])) {
      const kill = onBatch?.(++batches)
      if (kill === 'before') return false
      this.records.push(...records)
      this.letters.push(
        ...context.rejected
          .splice(0)
          .map(({ record, error }) => `${'place' in record && record.place}: ${error.message}`)
      )
      for (const entry of offsets) {
        if (entry.offset === null) this.offsets.delete(entry.partition['file'])
        else this.offsets.set(entry.partition['file'], entry)
      }
      if (kill === 'after') return false
      await onCommitted?.()
    }
    return true
  }
}

const numbers = (count: number, first = 0): string[] =>
  Array.from({ length: count }, (_, index) => String(first + index))
const lines = (values: readonly string[]): string => `${values.join('\n')}\n`

describe.each(names)('over %s', (name) => {
  test('a large file is resumed from its position, and is moved after its last commit', async () => {
    const connector = new Connector({ format: 'csv', 'key.field': 'id' }, servers[name])
    const ids = numbers(5000)
    connector.write('a.csv', lines(['id,text', ...ids.map((id) => `${id},${'é'.repeat(100)}`)]))
    await connector.run({ onBatch: (count) => (count === 3 ? 'before' : undefined) })
    expect(readdirSync(connector.directory)).toEqual(['a.csv'])
    expect(connector.records.length).toBeGreaterThan(0)
    await connector.run()
    expect(connector.records.map(({ key }) => key)).toEqual(ids)
    expect(connector.records[7]!.headers!.map(({ key, value }) => `${key}=${String(value)}`)).toEqual([
      'file.name=a.csv',
      'file.line=9'
    ])
    expect([readdirSync(connector.directory), readdirSync(connector.path('processed'))]).toEqual([
      ['processed'],
      ['a.csv']
    ])
    connector.daysLater = 1
    await connector.run()
    expect([connector.offsets.size, readdirSync(connector.path('processed'))]).toEqual([0, ['a.csv']])
  })

  test('if a file is replaced during a read, the task reports the loss instead of continuing in the new file', async () => {
    const connector = new Connector({}, servers[name])
    connector.write('a', lines(numbers(5000)))
    const replace = (): void => {
      connector.write('.new', lines(numbers(6000, 10_000)))
      renameSync(connector.path('.new'), connector.path('a'))
    }
    await expect(
      connector.run({ listings: 4, onBatch: (count) => (count === 1 ? replace() : undefined) })
    ).rejects.toThrow('The file was replaced after its first 2000 lines')
    expect(connector.values).toEqual(numbers(2000))
    await connector.run({ tolerates: true })
    expect([connector.values.slice(2000), connector.letters.length]).toEqual([numbers(6000, 10_000), 1])
  })
})

test.each(['move', 'delete', 'leave'])(
  'with after.read=%s, a kill before or after any commit neither loses nor repeats a row',
  async (mode) => {
    for (let batch = 1, hasFinished = false; !hasFinished; batch++) {
      for (const point of ['before', 'after'] as const) {
        const connector = new Connector({ 'after.read': mode })
        connector.write('a', '0\nbad\n1\n')
        connector.write('b', '[\n')
        connector.write('c', '2\n3')
        hasFinished = await connector.run({
          tolerates: true,
          onBatch: (count) => (count === batch ? point : undefined)
        })
        await connector.run({ tolerates: true })
        connector.daysLater = 1
        await connector.run({ tolerates: true })
        expect(connector.values).toEqual(numbers(4))
        expect(connector.letters).toEqual([
          expect.stringContaining('a: line 2 is not JSON'),
          expect.stringContaining('b: The file cannot be read')
        ])
        const left = mode === 'leave' ? ['a', 'b', 'c'] : ['b']
        expect([
          readdirSync(connector.directory).filter((file) => file !== 'processed'),
          [...connector.offsets.keys()]
        ]).toEqual([left, left])
        expect(connector.details).toMatchObject({ unreadableFiles: '"b"', waitingFiles: 0 })
      }
    }
  }
)

test('a file is not read while it is being uploaded', async () => {
  const connector = new Connector()
  connector.write('a', '')
  await connector.run({
    listings: 6,
    afterListing: (count) => count > 2 && appendFileSync(connector.path('a'), String(count))
  })
  expect([connector.values, connector.details['waitingFiles']]).toEqual([[], 1])
  await connector.run()
  expect(connector.values).toEqual(['345'])
})

test('files are read even if the server clock is wrong, and a header-only file counts as processed', async () => {
  const connector = new Connector({ format: 'csv' })
  for (const [name, content, seconds] of [
    ['future', 'id\n3\n', 4e9],
    ['header', 'id\n', 1e9],
    ['old', 'id\n1\n', 1]
  ] as const) {
    connector.write(name, content)
    utimesSync(connector.path(name), seconds, seconds)
  }
  await connector.run()
  expect([connector.values, readdirSync(connector.directory)]).toEqual([['{"id":"1"}', '{"id":"3"}'], ['processed']])
})

test('hidden, temporary and non-matching files are ignored, and symbolic links are reported', async () => {
  const connector = new Connector({ 'file.pattern': '.*json.*', 'after.read': 'delete', 'file.quiet.ms': '0' })
  const others = ['.a.json', 'a.json.TMP', 'a.json.filepart', 'a.txt']
  for (const name of [...others, 'b.json']) connector.write(name, JSON.stringify(name))
  symlinkSync(connector.path('a.txt'), connector.path('link.json'))
  await connector.run()
  expect([connector.values, connector.details['skippedFiles']]).toEqual([['"b.json"'], '"link.json"'])
  expect(readdirSync(connector.directory)).toEqual([...others, 'link.json'])
})

test('a file that the server refuses to delete is not read again', async () => {
  const server = await startFileServer('ftp', ['cmds_denied=DELE'])
  try {
    const connector = new Connector({ 'after.read': 'delete' }, server)
    connector.write('a', '1\n')
    await connector.run({ listings: 4 })
    connector.daysLater = 1
    await connector.run()
    expect([connector.values, connector.details['cleanUpError']]).toEqual([['1'], expect.stringContaining('550')])
  } finally {
    await server.stop()
  }
})

test.each(['move', 'leave'])('with after.read=%s, a finished file that is touched is not read again', async (mode) => {
  // The schema "int", and one block with one value.
  const sync = 's'.repeat(16)
  const avro = (value: number) =>
    `Obj\u0001\u0002\u0016avro.schema\n"int"\0${sync}\u0002\u0002${String.fromCodePoint(2 * value)}${sync}`
  for (const format of ['jsonl', 'avro']) {
    const connector = new Connector({ 'after.read': mode, format })
    const deliver = async (value: number, seconds: number) => {
      connector.write('a', format === 'avro' ? avro(value) : `${value}\n`)
      utimesSync(connector.path('a'), seconds, seconds)
      await connector.run()
    }
    connector.write('processed', '')
    await deliver(1, 1000)
    utimesSync(connector.path('a'), 2000, 2000)
    await connector.run()
    expect(connector.records).toHaveLength(1)
    await deliver(2, 3000)
    expect(connector.records).toHaveLength(2)
  }
})

test('the status shows that text above a header was skipped', async () => {
  const connector = new Connector({ format: 'csv' })
  connector.write('a', 'name,,,\nanna,a,b,c\nben,d,e,f\n')
  await connector.run()
  expect(connector.details['lastSkippedTitle']).toContain('a: line 2 is read as the header')
})

test('the status shows the row that was taken as the header', async () => {
  const connector = new Connector({ format: 'csv' })
  connector.write('a', 'anna,rome\nben,oslo\n')
  await connector.run()
  expect(connector.details['lastHeader']).toContain('a: line 1 is read as the header (anna, rome)')
})

test('a move that fails is retried, and never replaces an earlier file with the same name', async () => {
  const connector = new Connector()
  connector.write('processed', '')
  connector.write('a.json', '1\n')
  await connector.run()
  expect(connector.details['cleanUpError']).toContain('a.json')
  rmSync(connector.path('processed'))
  await connector.run({ listings: 4, afterListing: (count) => count === 1 && connector.write('a.json', '1\n') })
  expect([connector.values, connector.details['cleanUpError']]).toEqual([['1', '1'], null])
  expect(readdirSync(connector.path('processed'))).toEqual([expect.stringMatching(/^a\.\d+\.json$/), 'a.json'])
})

test('a bad row stops the task with an error that gives the file and line, and the corrected file is resumed at that row', async () => {
  const connector = new Connector({ 'key.field': 'id' })
  connector.write('a', '{"id":1}\n{"di":2}\n')
  await expect(connector.run()).rejects.toThrow('line 2 has no field "id"')
  connector.write('a', '{"id":1}\n{"id":2}\n{"id":3}\n')
  await connector.run()
  expect(connector.values).toEqual(['{"id":1}', '{"id":2}', '{"id":3}'])
})

test('a file left in place is resumed if lines are added, and read from its start if rewritten', async () => {
  const connector = new Connector({ 'after.read': 'leave' })
  for (const content of ['1\n2', '1\n2\n3\n', '1\n2\n3\n4', '6\n']) {
    connector.write('a', content)
    await connector.run()
    utimesSync(connector.path('a'), 1000, 1000)
    await connector.run()
  }
  expect(connector.values.join(' ')).toBe('1 2 3 4 6')
})

describe('an upload that pauses', () => {
  const sync = 's'.repeat(16)
  const csv = 'id,text,amount\r\n1,"a\n""é""",2500\r\n2,上,30'
  const rows = ['{"id":"1","text":"a\\n\\"é\\"","amount":"2500"}', '{"id":"2","text":"上","amount":"30"}']
  const avro = `Obj\u0001\u0002\u0016avro.schema\n"int"\0${sync}\u0004\u0004\u0002\u0004${sync}\u0002\u0002\u0006${sync}`
  /** A listing takes a minute, so the upload below pauses for two listings and is then left alone for longer. */
  const patient = { 'file.quiet.ms': '180000' }
  const upload = async (connector: Connector, content: Buffer, cut: number) => {
    writeFileSync(connector.path('a'), content.subarray(0, cut))
    const afterListing = (count: number) => count === 3 && appendFileSync(connector.path('a'), content.subarray(cut))
    await connector.run({ listings: 8, afterListing })
    return [connector.values, readdirSync(connector.directory)]
  }

  test.each([
    ['csv', Buffer.from(csv), rows],
    ['csv', Buffer.from(`\ufeff${csv}`, 'utf16le'), rows],
    ['jsonl', Buffer.from('{"a":{"é":1}}\n2500\n"x"\n30'), ['{"a":{"é":1}}', '2500', '"x"', '30']],
    ['avro', Buffer.from(avro), ['1', '2', '3']]
  ])('after any byte of a %s file gives each row once and whole (%#)', async (format, content, values) => {
    for (let cut = 1; cut < content.length; cut++) {
      const result = await upload(new Connector({ ...patient, format }), content, cut)
      expect([cut, ...result]).toEqual([cut, values, ['processed']])
    }
  })

  test.each(names)('in a value is waited for over %s', async (name) => {
    const connector = new Connector({ ...patient, format: 'csv' }, servers[name])
    const content = Buffer.from(csv)
    expect(await upload(connector, content, content.indexOf('00'))).toEqual([rows, ['processed']])
  })

  test('keeps later files waiting, so that they stay in order', async () => {
    const connector = new Connector(patient)
    connector.write('a', '1')
    connector.write('b', '2\n')
    await connector.run({ listings: 3 })
    expect([connector.values, connector.details['waitingFiles']]).toEqual([[], 2])
    await connector.run({ listings: 4 })
    expect(connector.values).toEqual(['1', '2'])
  })

  test('forever is reported, and a restarted task does not wait again', async () => {
    const connector = new Connector({ ...patient, format: 'parquet' })
    connector.write('a', 'PAR1')
    await connector.run({ listings: 3 })
    await expect(connector.run({ listings: 4 })).rejects.toThrow('it is truncated')
    await expect(connector.run()).rejects.toThrow('it is truncated')
  })

  const continueLate = (connector: Connector, rest: string) =>
    connector.run({
      listings: 6,
      afterListing: (at) => at === 3 && appendFileSync(connector.path('processed/a'), rest)
    })

  test.each(names)('until its file was moved is read to its end over %s', async (name) => {
    const connector = new Connector({}, servers[name])
    connector.write('a', '1\n')
    await continueLate(connector, '2\n')
    expect([connector.values, readdirSync(connector.path('processed'))]).toEqual([['1', '2'], ['a']])
  })

  test('until its cut value was read stops the task, and dead letters let it continue with the whole line', async () => {
    const connector = new Connector()
    connector.write('a', '1\n25')
    await expect(continueLate(connector, '00\n3\n')).rejects.toThrow('Line 2 became longer after it had been read')
    await expect(connector.run()).rejects.toThrow('Line 2 became longer')
    await connector.run({ tolerates: true })
    expect([connector.values, connector.letters.length]).toEqual([['1', '25', '2500', '3'], 1])
  })

  test.each(['move', 'delete'])(
    'in a cell is noticed with after.read=%s, after a kill at any commit, many other files and a long stop',
    async (mode) => {
      for (let batch = 1, hasFinished = false; !hasFinished; batch++) {
        const connector = new Connector({ format: 'csv', 'after.read': mode })
        const file = openSync(connector.path('a'), 'w')
        writeSync(file, 'amount\n25')
        hasFinished = await connector.run({ onBatch: (count) => (count === batch ? 'before' : undefined) })
        for (const name of numbers(60)) connector.write(name, 'amount\n')
        await connector.run()
        writeSync(file, '00\n')
        closeSync(file)
        connector.daysLater = 7
        await expect(connector.run()).rejects.toThrow('Line 2 became longer')
        await connector.run({ tolerates: true })
        expect(connector.values).toEqual(['{"amount":"25"}', '{"amount":"2500"}'])
      }
    }
  )

  test('is noticed among more moved files than one poll looks at', async () => {
    const connector = new Connector()
    for (const name of numbers(120, 100)) connector.write(name, '1\n')
    await connector.run()
    appendFileSync(connector.path('processed/219'), '2\n')
    await connector.run({ listings: 5 })
    expect(connector.values.slice(120)).toEqual(['2'])
  })

  test.each(['move', 'delete'])('and starts again as a new file is noticed with after.read=%s', async (mode) => {
    const connector = new Connector({ 'after.read': mode })
    connector.write('a', '1\n25')
    await connector.run()
    connector.write('a', '1\n2500\n')
    await expect(connector.run()).rejects.toThrow('Line 2 became longer')
    connector.daysLater = 1
    await expect(connector.run()).rejects.toThrow('Line 2 became longer')
    await connector.run({ tolerates: true })
    expect(connector.values).toEqual(['1', '25', '2500'])
  })

  test.each([
    ['csv', 'n\n1\n25', [false, true]],
    ['csv', 'n\n1\n25\n', [false, false]],
    ['jsonl', '1\n25', [false, true]],
    ['jsonl', '1\n{}', [false, false]]
  ])('cannot be ruled out in the %s file %j for the records that say so', async (format, content, expected) => {
    const connector = new Connector({ format })
    connector.write('a', content)
    await connector.run()
    const marks = connector.records.map(({ headers }) => headers!.some(({ key }) => key === 'file.line.unterminated'))
    expect(marks).toEqual(expected)
  })
})

test('if a file disappears before it is fully read, the task stops until the file is back', async () => {
  const connector = new Connector()
  connector.write('a', lines(numbers(3000)))
  const hide = (): void => renameSync(connector.path('a'), connector.path('.a'))
  await expect(connector.run({ listings: 4, onBatch: (count) => (count === 1 ? hide() : undefined) })).rejects.toThrow(
    'The file disappeared'
  )
  connector.write('a', readFileSync(connector.path('.a'), 'utf8'))
  await connector.run()
  expect(connector.values).toEqual(numbers(3000))
})

test('with after.read=leave, the position of a missing file is kept for a while and then dropped', async () => {
  const connector = new Connector({ 'after.read': 'leave' })
  connector.write('a', '1\n')
  await connector.run()
  rmSync(connector.path('a'))
  await connector.run({ listings: 10 })
  expect(connector.offsets.size).toBe(1)
  await connector.run({ listings: 11 })
  expect(connector.offsets.size).toBe(0)
})

test('reads a large number of files oldest first, and leaves no stored offsets behind', async () => {
  const connector = new Connector({ 'after.read': 'delete' })
  const values = numbers(250 * Number(process.env['CONNECT_ROUNDS'] ?? 1))
  for (const value of values) {
    connector.write(value, value)
    utimesSync(connector.path(value), 1000, 1000 + Number(value))
  }
  await connector.run()
  connector.daysLater = 1
  await connector.run({ listings: 1 })
  expect([connector.values, connector.offsets.size, readdirSync(connector.directory)]).toEqual([values, 0, []])
})
