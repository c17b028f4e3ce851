// Runs before each test file. It makes the code overwrite buffers when they are released, so that any use after release
// corrupts the test's data.
import { bufferPool } from '../../../packages/shared/base/src/buffer-pool.ts'

bufferPool.poisons = true
// Brokers that the tests start inherit this variable.
process.env['GREGOR_POISON_BUFFERS'] = '1'
