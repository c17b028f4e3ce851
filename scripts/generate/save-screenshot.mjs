import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'

/** The npm package includes the manual's images, and a small palette makes them much smaller. */
export async function saveScreenshot(page, path, colours = 16) {
  const input = await page.screenshot({ caret: 'initial' })
  await writeFile(path, execFileSync('pngquant', [`${colours}`, '--strip', '--nofs', '--speed', '1', '-'], { input }))
}
