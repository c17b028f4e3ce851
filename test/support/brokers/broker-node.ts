import { execFileSync } from 'node:child_process'
import { fileSystemType } from '../../../packages/broker/log/src/io/file-system-type.ts'

/** The Node executable that runs the brokers. It may differ from the one that runs the tests. */
export const brokerNode = process.env['GREGOR_NODE'] || process.execPath

const isTrue = (expression: string): boolean =>
  execFileSync(brokerNode, ['-p', expression], { encoding: 'utf8' }) === 'true\n'

export const hasFfi = (): boolean => isTrue(`module.constructor.isBuiltin('node:ffi')`)

export async function hasFfiAndFileSystem(directory: string, types: readonly ('ext4' | 'xfs')[]): Promise<boolean> {
  const type = await fileSystemType(directory)
  return hasFfi() && type !== undefined && types.includes(type)
}

export const hasGlibc = (): boolean => isTrue(`'glibcVersionRuntime' in process.report.getReport().header`)
