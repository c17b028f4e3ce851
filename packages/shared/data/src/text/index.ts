export { containerProblem, encodingOf, HEAD_BYTES, unmarkedUtf16, wordInWindows1252 } from './encodings.ts'
export { type Line, linesOf, type TextOptions } from './lines.ts'
export { type TextProblem, UnreadableText } from './problem.ts'
