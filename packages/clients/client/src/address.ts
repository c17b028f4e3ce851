import { parseAddress } from '@gregor/base'
import { InvalidInputError } from './errors.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

/** Parses `host:port[,host:port..]`, with IPv6 addresses in brackets. `setting` names the input in the error. */
export function parseBootstrap(text: string, setting = 'bootstrap.servers'): Address[] {
  return text.split(',').map((part) => {
    const address = parseAddress(part.trim())
    if (address === undefined || address.host === '' || address.port === 0)
      throw new InvalidInputError(`${setting} ${text}: expected host:port[,host:port..], as in 127.0.0.1:9092`)
    return address
  })
}
