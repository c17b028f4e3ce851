// Jest loads all modules again for each test file. This module makes V8 reuse their compiled code instead of parsing
// them again.
import vm from 'node:vm'

/** Cached code loses the callbacks that serve `import()` and `import.meta`. */
const NEEDS_CALLBACKS = /\bimport\s*[.(]/
/** The source and the compiled code of each module, by its path. */
const compiled = new Map()

export function reuseCompiledModules() {
  vm.SourceTextModule = new Proxy(vm.SourceTextModule, { construct })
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
