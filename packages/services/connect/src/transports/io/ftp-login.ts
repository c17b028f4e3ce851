import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import { addressText, asError } from '@gregor/base'
import { type Client, FTPError } from 'basic-ftp'
import { connectForPassiveTransfer, parseEpsvResponse, parsePasvResponse } from 'basic-ftp/dist/transfer.js'
import type { Guard } from '../../kit/index.ts'
import type { ServerSettings } from '../keys.ts'
import { SettingError } from '../transport.ts'

export interface FtpSettings extends ServerSettings {
  readonly ca: string | undefined
}

/** Connects, logs in and enters the directory. */
export async function logIn(client: Client, settings: FtpSettings, guard: Guard): Promise<void> {
  const { protocol, host, port, user, password, directory } = settings
  const server = addressText({ host, port })
  const step = async <Value>(key: string, failure: string, work: () => Promise<Value>): Promise<Value> => {
    try {
      return await work()
    } catch (error) {
      const { message } = asError(error)
      if (!/certificate/i.test(message)) throw new SettingError(key, `${failure}: ${message}`)
      throw new SettingError(
        'ftps.ca.certificates',
        `The certificate of ${server} is not accepted: ${message}. Check connection.host and ftps.ca.certificates.`
      )
    }
  }
  await step('connection.host', `Cannot connect to ${server} with transport=${protocol}`, async () => {
    const address = await guard.address(host, port)
    // Passing the `host` option would make Node resolve the name again, so the name is only used to check the
    // certificate.
    const tls: ConnectionOptions = {
      ...(settings.ca !== undefined && { ca: settings.ca }),
      ...(isIP(host) === 0 && { servername: host }),
      checkServerIdentity: (_name, certificate) => checkServerIdentity(host, certificate)
    }
    await (protocol === 'ftps-implicit' ? client.connectImplicitTLS(address, port, tls) : client.connect(address, port))
    if (protocol === 'ftps') await client.useTLS(tls)
    client.ftp.socket.setNoDelay(true)
    usePassiveMode(client, address, async (dataPort) => {
      if ((await guard.address(host, dataPort)) !== address) await guard.address(address, dataPort)
    })
  })
  await step('connection.password', `${server} rejected the login of ${user}`, () => client.login(user, password ?? ''))
  await step('transport', `${server} rejected the transfer settings`, async () => {
    await client.useDefaultSettings()
    // The library ignores a failure of this command, which would leave the data unencrypted.
    if (protocol !== 'ftp') await client.send('PROT P')
  })
  await step('directory', `Cannot enter the directory ${settings.label}`, () => client.cd(directory))
}

/**
 * For a data connection, uses the port from the server's response but ignores the address. Servers behind NAT often
 * report an unreachable address.
 */
function usePassiveMode(client: Client, address: string, checkPort: (port: number) => Promise<void>): void {
  let command = 'EPSV'
  client.prepareTransfer = async (ftp) => {
    const response = await ftp.request(command).catch((error: unknown) => {
      if (!(error instanceof FTPError) || command === 'PASV') throw error
      return ftp.request((command = 'PASV'))
    })
    const port = command === 'EPSV' ? parseEpsvResponse(response.message) : parsePasvResponse(response.message).port
    await checkPort(port)
    await connectForPassiveTransfer(address, port, ftp)
    return response
  }
}
