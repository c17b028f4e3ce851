import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { repository } from '../support/sources.ts'

function textIn(directory: string, extension: string): string {
  const names = readdirSync(join(repository, directory), { recursive: true, encoding: 'utf8' })
  return names
    .filter((name) => name.endsWith(extension) && !name.includes('node_modules'))
    .map((name) => readFileSync(join(repository, directory, name), 'utf8'))
    .join('\n')
}

const captured = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name]) => name!)

function topicsOfExample(name: string): string[] {
  const lists = captured(textIn(`examples/${name}`, '.js'), /(?:\btopics?(?::| =)|'setup',) ('[^']+'|\['[^\]]+\])/g)
  return [...new Set(captured(lists.join(), /'([^']+)'/g))]
}

test('no example shares a topic with another example or with the guides', () => {
  const entries = readdirSync(join(repository, 'examples'), { withFileTypes: true })
  const ofExamples = entries.filter((entry) => entry.isDirectory()).map(({ name }) => topicsOfExample(name))
  expect(ofExamples.filter((topics) => topics.length === 0)).toEqual([])
  const guides = textIn('docs', '.md') + readFileSync(join(repository, 'README.md'), 'utf8')
  const ofGuides = captured(guides, /(?:gregor (?:topics create|produce|queue setup) |\/topics\/|topic: ')(\w[\w.-]*)/g)
  expect(ofGuides).toContain('orders')
  const all = [...new Set(ofGuides), ...ofExamples.flat()]
  expect(all.filter((topic, index) => all.indexOf(topic) !== index)).toEqual([])
})
