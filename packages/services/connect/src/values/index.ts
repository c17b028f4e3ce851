export {
  decimalBytes,
  decimalText,
  type DecimalType,
  isTextDecimal,
  scaleOf,
  textDecimalOf,
  textDecimalSchema,
  unscaledBytes,
  unscaledOf
} from './decimal.ts'
export { bufferOf, fieldOf, isList, isMap, perSchema, type TypedValue } from './access.ts'
export { javaFloatText, javaText } from './java-text.ts'
export {
  infiniteDays,
  inUtc,
  isInstant,
  logicalText,
  temporalOf,
  temporalText,
  variableScaleDecimal
} from './logical.ts'
export { plainJson } from './plain-json.ts'
