import { asError } from '@gregor/base'
import type { ConnectorContext, Problem } from '../kit/index.ts'
import { SettingError, type Transport } from './transport.ts'

type Context = Pick<ConnectorContext, 'config' | 'guard'>

/** Loads only the library that the config needs. The caller closes the transport. */
export async function openTransport({ config, guard }: Context): Promise<Transport> {
  const kind = config.string('transport')
  if (kind === 'local') return new (await import('./io/local.ts')).LocalTransport(config.string('directory'), guard)
  if (kind === 'sftp') return new (await import('./io/sftp.ts')).SftpTransport(config, guard)
  return new (await import('./io/ftp.ts')).FtpTransport(config, guard)
}

/** Connects, logs in and lists the directory. */
export async function validateTransport(context: Context): Promise<Problem[]> {
  const transport = await openTransport(context)
  try {
    await transport.list(() => false)
    return []
  } catch (error) {
    return [{ key: error instanceof SettingError ? error.key : 'directory', message: asError(error).message }]
  } finally {
    transport.close()
  }
}
