// ADCS and SBCS for rp2040py, as AddWithCarry of the ARMv6-M manual. Its own add the carry to an operand first, which gives
// wrong flags if that operand is 0x7FFFFFFF: then no 64-bit number is less than the largest.
#define NAME(name) __pyx_f_8rp2040py_6native_15_cortex_m0_core_##name
typedef struct __pyx_obj_8rp2040py_6native_15_cortex_m0_core_CortexM0Core Core;

static int add_with_carry(Core *core, unsigned opcode, uint32_t inversion) {
  uint32_t *registers = (uint32_t *)core->registers.data;
  uint32_t left = registers[opcode & 7], right = registers[opcode >> 3 & 7] ^ inversion, carry = core->c != 0;
  uint32_t result = left + right + carry;
  core->n = result >> 31;
  core->z = result == 0;
  core->c = (uint64_t)left + right + carry != result;
  core->v = (int64_t)(int32_t)left + (int32_t)right + carry != (int32_t)result;
  registers[opcode & 7] = result;
  return 1;
}

static int NAME(op_adcs)(Core *core, unsigned opcode, unsigned second, unsigned address) { return add_with_carry(core, opcode, 0); }

static int NAME(op_sbcs_encoding_t1)(Core *core, unsigned opcode, unsigned second, unsigned address) {
  return add_with_carry(core, opcode, UINT32_MAX);
}
