import { expect, test } from '@jest/globals'
import { checkConfig } from '../../../src/config/index.ts'

const base = { name: 'files', 'connector.class': 'file-source', topic: 'orders', format: 'csv', directory: '/data' }
const local = { 'local.broker.id': '1' }
const sftp = {
  transport: 'sftp',
  'connection.host': 'files.example',
  'connection.user': 'u',
  'connection.password': 'p'
}

test.each<[Record<string, string>, string[]]>([
  [local, []],
  [sftp, []],
  [{}, ['local.broker.id']],
  [{ ...local, 'local.shared': 'true' }, ['local.broker.id']],
  [{ ...local, 'connection.host': 'a' }, ['connection.host']],
  [{ ...local, format: 'avro', 'csv.separator': ';', 'file.encoding': 'latin1' }, ['file.encoding', 'csv.separator']],
  [{ ...local, 'move.directory': '../done' }, ['move.directory']],
  [{ ...local, 'file.pattern': '*.csv' }, ['file.pattern']],
  [{ ...local, 'file.encoding': 'ansi' }, ['file.encoding']],
  [{ ...local, 'csv.separator': '\t' }, ['csv.separator']],
  [{ ...local, 'csv.column.types': 'a:money' }, ['csv.column.types']],
  [{ ...local, 'csv.date.order': 'dmy' }, ['csv.date.order']],
  [{ ...sftp, 'sftp.host.key.fingerprint': 'MD5:aa:bb' }, ['sftp.host.key.fingerprint']],
  [{ ...sftp, transport: 'ftp', directory: 'a\r\nDELE b' }, ['directory']]
])('%j has problems with the keys %j', (given, keys) => {
  expect(checkConfig(new Map(Object.entries({ ...base, ...given }))).map(({ key }) => key)).toEqual(keys)
})
