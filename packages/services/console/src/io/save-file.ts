import { after } from './clock.ts'

/** The browser may still be reading the data after the click. */
const RELEASE_MS = 60_000

/** Offers data from the page as a download. */
export function saveFile(name: string, data: Blob): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }))
  link.download = name
  link.click()
  after(RELEASE_MS, () => URL.revokeObjectURL(link.href))
}
