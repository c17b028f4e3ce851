import type { Codec } from './kind.ts'
import type { StoredScramCredential } from './values.ts'

export const codec = <Value>(encode: Codec<Value>['encode'], decode: Codec<Value>['decode']): Codec<Value> => ({
  encode,
  decode
})

export const text = <Value extends string = string>(): Codec<Value> => codec<Value>(String, (stored) => stored as Value)

export const number = <Value extends number = number>(): Codec<Value> =>
  codec<Value>(String, (stored) => Number(stored) as Value)

/** Keeps the fields that this version does not know, as long as a change spreads the previous value. */
export const json = <Value>(): Codec<Value> => codec<Value>(JSON.stringify, (stored) => JSON.parse(stored) as Value)

export const base64 = codec<Uint8Array>(
  (bytes) => Buffer.from(bytes).toString('base64'),
  (stored) => Buffer.from(stored, 'base64')
)

/** For a kind whose values only exist or do not. */
export const marker = (stored: string): Codec<true> =>
  codec<true>(
    () => stored,
    () => true
  )

export const list = <Item>(separator: string, item: Codec<Item>): Codec<readonly Item[]> =>
  codec(
    (items) => items.map((one) => item.encode(one)).join(separator),
    (stored, name) => stored.split(separator).map((one) => item.decode(one, name))
  )

/** Joins the fields of an object, in the order in which `codecs` lists them. */
export function fields<Value extends object>(
  separator: string,
  codecs: { readonly [Field in keyof Value]: Codec<Value[Field]> }
): Codec<Readonly<Value>> {
  const names = Object.keys(codecs) as (keyof Value)[]
  return codec(
    (value) => names.map((field) => codecs[field].encode(value[field])).join(separator),
    (stored, name) => {
      const parts = stored.split(separator)
      return Object.fromEntries(
        names.map((field, index) => [field, codecs[field].decode(parts[index]!, name)])
      ) as Value
    }
  )
}

/** The format that Kafka used in ZooKeeper (KIP-84). */
export const scramCredential = codec<StoredScramCredential>(
  ({ salt, storedKey, serverKey, iterations, accountId }) => {
    const [saltText, stored, server] = [salt, storedKey, serverKey].map((bytes) => bytes.toString('base64'))
    const account = accountId === undefined ? '' : `,account_id=${accountId}`
    return `salt=${saltText},stored_key=${stored},server_key=${server},iterations=${iterations}${account}`
  },
  (stored) => {
    const found = new Map(Array.from(stored.matchAll(/([^,=]+)=([^,]*)/g), ([, name, value]) => [name, value]))
    const bytes = (name: string): Buffer => Buffer.from(found.get(name) ?? '', 'base64')
    return {
      salt: bytes('salt'),
      storedKey: bytes('stored_key'),
      serverKey: bytes('server_key'),
      iterations: Number(found.get('iterations')),
      accountId: found.get('account_id')
    }
  }
)
