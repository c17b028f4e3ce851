import { expect } from '@jest/globals'
import { type Block, outputPattern } from './blocks.ts'
import type { Session } from './session.ts'

/** Runs a code block from a docs page, and compares its exit code and output with what the page shows. */
export async function runBlock(open: Session, page: string, block: Block): Promise<void> {
  const { text, backgroundUntil, output, exitCode, language, line } = block
  if (backgroundUntil !== undefined) return open.start(text, backgroundUntil)
  const { code, stdout, stderr } = await (language === 'js' ? open.runScript(text) : open.run(text))
  expect({ place: `${page}:${line}`, code, output: code === exitCode ? '' : stdout + stderr }).toEqual({
    place: `${page}:${line}`,
    code: exitCode,
    output: ''
  })
  if (output !== undefined) expect(stdout).toMatch(outputPattern(open.localized(output)))
}
