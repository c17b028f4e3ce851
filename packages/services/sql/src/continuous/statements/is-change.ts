import { Scanner } from './scanner.ts'

/** Whether the statement changes the cluster. It reads the text with the same scanner as `parseStatement`. */
export function isChange(text: string): boolean {
  const scanner = new Scanner(text)
  return scanner.accept('CREATE') || scanner.accept('DROP')
}
