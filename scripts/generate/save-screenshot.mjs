import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'

/** The npm package includes the manual's images. With a palette, they look the same and are a third of the size. */
export async function saveScreenshot(page, path) {
  const input = await page.screenshot({ caret: 'initial' })
  await writeFile(path, execFileSync('pngquant', ['--strip', '--nofs', '--speed', '1', '-'], { input }))
}
