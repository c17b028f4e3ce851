export { javaFloatText, javaText } from './java-text.ts'
export { logicalText, plainJson } from './plain-json.ts'
