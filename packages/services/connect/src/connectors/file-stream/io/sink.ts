import { constants } from 'node:fs'
import { Semaphore } from '@gregor/base'
import type { Sink, SinkContext } from '../../../kit/index.ts'
import { javaText } from '../../../values/java-text.ts'
import { validateFile, withFile } from './file.ts'

const APPEND = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND
/** All tasks run in one process. They take turns, because a failed write truncates the file. */
const oneAtATime = new Semaphore(1)

export const fileStreamSink: Sink = {
  validate: (context) => validateFile(context, 'write'),
  async open(context) {
    await append(context, '')
    return {
      assign: async () => [],
      async write({ records, ends }) {
        const text = records.map(({ valueSchema, value }) => `${javaText(valueSchema, value)}\n`).join('')
        if (text !== '') await oneAtATime.run(() => append(context, text))
        return ends
      },
      close: async () => {}
    }
  }
}

function append(context: SinkContext, text: string): Promise<void> {
  return withFile(context, APPEND, async (handle, size) => {
    try {
      await handle.appendFile(text)
      await handle.datasync()
    } catch (error) {
      // Undo the partial write. Otherwise, each attempt on a full disk would leave an incomplete line in the file.
      await handle.truncate(size)
      throw error
    }
  })
}
