// Jest loads all modules again for each test file. This module makes V8 reuse their compiled code instead of parsing
// them again.
import vm from 'node:vm'

/** Cached code loses the callbacks that serve `import()` and `import.meta`. */
const NEEDS_CALLBACKS = /\bimport\s*[.(]/
/** The source and the compiled code of each module, by its path. */
const compiled = new Map()
/** The source and the script of each CommonJS module, by its path. */
const scripts = new Map()

export function reuseCompiledModules() {
  vm.SourceTextModule = new Proxy(vm.SourceTextModule, { construct })
  vm.compileFunction = new Proxy(vm.compileFunction, { apply })
}

function construct(SourceTextModule, [source, options]) {
  const known = compiled.get(options.identifier)
  try {
    if (known?.source === source) return new SourceTextModule(source, { ...options, cachedData: known.cachedData })
  } catch (error) {
    // V8 rejects the cached code after a test has changed a V8 flag.
    if (error.code !== 'ERR_VM_MODULE_CACHED_DATA_REJECTED') throw error
  }
  const module = new SourceTextModule(source, options)
  if (!NEEDS_CALLBACKS.test(source)) compiled.set(options.identifier, { source, cachedData: module.createCachedData() })
  return module
}

/** A script can run in any context, so all test files share its compiled functions. */
function apply(compileFunction, _, [source, parameters, options]) {
  const { filename, parsingContext } = options ?? {}
  if (parsingContext === undefined) return compileFunction(source, parameters, options)
  if (scripts.get(filename)?.source !== source) {
    scripts.set(filename, { source, script: scriptOf(source, parameters, filename) })
  }
  return scripts.get(filename).script?.runInContext(parsingContext) ?? compileFunction(source, parameters, options)
}

function scriptOf(source, parameters, filename) {
  if (NEEDS_CALLBACKS.test(source) || source.startsWith('#!')) return undefined
  return new vm.Script(`(function (${parameters.join()}) {\n${source}\n})`, { filename, lineOffset: -1 })
}
