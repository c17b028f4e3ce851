import { expect, test } from '@jest/globals'
import { readConfigInput } from '../../../src/commands/connectors/config-input.ts'

async function read(content: string | Buffer | undefined, words: readonly string[] = []) {
  const remarks: string[] = []
  const session = {
    remark: (line: string) => void remarks.push(line),
    async *input() {
      yield Buffer.from(content!)
    }
  }
  return { ...(await readConfigInput(session, words, content === undefined ? undefined : 'f')), remarks }
}

const config = { name: 'shop', 'tasks.max': '2', url: 'https://x/é?a=b' }
const properties = 'name=shop\ntasks.max=2\nurl=https://x/é?a=b'

test.each<[string, string | Buffer]>([
  ['a flat JSON object', JSON.stringify(config)],
  ["Connect's request, with a number", '{"name":"shop","config":{"tasks.max":2,"url":"https://x/é?a=b"}}'],
  ["Connect's response", JSON.stringify({ name: 'shop', config, tasks: [], type: 'sink' })],
  ['JSON with a byte order mark', `\uFEFF${JSON.stringify(config)}`],
  ['properties', properties],
  ['properties from Notepad', `\uFEFF${properties.replaceAll('\n', '\r\n')}\r\n`],
  ['properties in UTF-16', Buffer.from(`\uFEFF${properties}`, 'utf16le')],
  ['properties in ISO 8859-1', Buffer.from(properties, 'latin1')],
  ['comments and a continued line', '# a\n\n  name = shop\n! b\ntasks.max: 2\nurl=https://x/\\\n   \\u00e9?a=b']
])('reads the same config from %s', async (_, content) => {
  expect(await read(content)).toEqual({ config, remarks: [] })
})

test('lets the arguments override the file', async () => {
  const { config: result } = await read(properties, ['copy', 'tasks.max=3', 'topics='])
  expect(result).toEqual({ ...config, name: 'copy', 'tasks.max': '3', topics: '' })
})

test('preserves the initial state and every digit of a large number', async () => {
  const result = await read('{"config":{"n":9007199254740993},"initial_state":"STOPPED"}')
  expect(result).toMatchObject({ config: { n: '9007199254740993' }, initialState: 'STOPPED' })
})

test('warns about a key that a properties file sets twice', async () => {
  expect(await read('a=1\na=2')).toEqual({
    config: { a: '2' },
    remarks: ['warning: line 2 of f overrides an earlier value of a']
  })
})

test.each<[string | undefined, string[], RegExp]>([
  [' \n', [], /^f is empty$/],
  ['{"a":"b",}', [], /^f is not valid JSON: /],
  ['[]', [], /must contain one JSON object/],
  ['{"topics":["a","b"]}', [], /^topics in f must be a string/],
  ['{"config":{},"topics":"a"}', [], /^topics in f must be inside "config"$/],
  ['{"name":"a","config":{"name":"b"}}', [], /two different names, a and b/],
  [undefined, ['shop.json'], /write --file shop.json$/],
  [undefined, ['shop', 'password=top', 'secret'], /^setting 2 is not of the form key=value$/]
])('rejects the file %j with the arguments %j', async (content, words, message) => {
  await expect(read(content, words)).rejects.toThrow(message)
})
