/* Finds the variable through which musl's clock_gettime calls the vDSO on arm64, for ordeal-clock.c. Since Linux 6.11, that
 * vDSO usually has only a GNU hash table, which musl 1.2.5 cannot read. musl then sets the variable to null and makes system
 * calls, which no patch of the vDSO reaches. The variable (vdso_func in src/time/clock_gettime.c) has no symbol. */

/* Returns the offset of arm64's clock_gettime in the vDSO if musl cannot find it, or else 0. */
static size_t hidden_from_musl(const unsigned char *vdso) {
  const Elf64_Ehdr *header = (const void *)vdso;
  const Elf64_Shdr *sections = (const void *)(vdso + header->e_shoff);
  size_t offset = 0;
  for (const Elf64_Shdr *section = sections; section < sections + header->e_shnum; section++) {
    if (section->sh_type == SHT_HASH) return 0;
    const Elf64_Sym *symbols = (const void *)(vdso + section->sh_offset);
    for (size_t i = 0; section->sh_type == SHT_DYNSYM && i < section->sh_size / sizeof *symbols; i++)
      if (!strcmp((const char *)vdso + sections[section->sh_link].sh_offset + symbols[i].st_name, "__kernel_clock_gettime")) offset = symbols[i].st_value;
  }
  return offset;
}

/* Returns the address that this code loads, or 0 if the `count` instructions from `address` on have no such code:
 *     adrp xB, PAGE ... ldr xF, [xB, OFFSET] ... blr xF; cbz w0; cmn w0, EINVAL ... mov x8, SYS_clock_gettime */
static uintptr_t pointer_in(const uint32_t *code, long count, uintptr_t address) {
  enum { NEAR = 16 };
  for (long call = NEAR; call + NEAR < count; call++) {
    if ((code[call] & 0xfffffc1f) != 0xd63f0000 || code[call + 2] != 0x3100581f) continue;
    long load = call, page, fallback = call;
    while (fallback < call + NEAR && (code[fallback] & 0x7fffffff) != 0x52800e28) fallback++;
    while (load > call - NEAR && (code[load] & 0xffc0001f) != (0xf9400000 | (code[call] >> 5 & 31))) load--;
    for (page = load; page > call - NEAR && (code[page] & 0x9f00001f) != (0x90000000 | (code[load] >> 5 & 31));) page--;
    if (page == call - NEAR || fallback == call + NEAR) continue;
    int64_t pages = ((int32_t)(code[page] << 8) >> 13) * 4L + (code[page] >> 29 & 3);
    return ((address + 4 * page) / 4096 + pages) * 4096 + (code[load] >> 10 & 0xfff) * 8;
  }
  return 0;
}

/* Searches musl's library, or the code around `entry` in a static program. Returns ENOTSUP for a library in an unknown form. */
static int find_musl_pointer(pid_t pid, int memory, uintptr_t entry, uint64_t *pointer) {
  int has_library = 0;
  FILE *maps = fopen(path_of(pid, "maps"), "r");
  if (!maps) return errno;
  for (char line[4096], mode[5]; !*pointer && fgets(line, sizeof line, maps);) {
    uintptr_t begin, end;
    if (sscanf(line, "%lx-%lx %4s", &begin, &end, mode) != 3 || mode[2] != 'x') continue;
    if (strstr(line, "/ld-musl-") || strstr(line, "/libc.so\n")) has_library = 1;
    else if (entry < begin || entry >= end) continue;
    /* The pieces overlap, so that one of them has the whole function. */
    for (uint32_t code[16384]; !*pointer && begin < end; begin += sizeof code - 256)
      *pointer = pointer_in(code, pread(memory, code, end - begin < sizeof code ? end - begin : sizeof code, begin) / 4, begin);
  }
  fclose(maps);
  return has_library && !*pointer ? ENOTSUP : 0;
}
