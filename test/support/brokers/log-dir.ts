import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { rawClient } from '../clients/raw-client.ts'

/** Returns the first log directory that the broker reports. */
export async function logDirOf({ port }: { readonly port: number }): Promise<string> {
  const client = await rawClient(port)
  try {
    const { results } = await client.request(DescribeLogDirsApi, 4, { topics: null })
    return results[0]!.logDir
  } finally {
    client.close()
  }
}
