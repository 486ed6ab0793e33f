import { expect, test } from 'vitest';
import { capabilityTags } from './capabilities.mjs';

test('a tag skips its tests only if the probe fails or throws', () => {
  const throwing = (): boolean => {
    throw new Error('EPERM');
  };
  expect(capabilityTags({ a: () => true, b: () => false, c: throwing })).toEqual([
    { name: 'needs-a' },
    { name: 'needs-b', skip: true, meta: { missingCapability: 'b' } },
    { name: 'needs-c', skip: true, meta: { missingCapability: 'c' } },
  ]);
});

test(
  'Unix lacks nothing, except permissions for the superuser',
  { tags: 'needs-unix-tools' },
  () => {
    const skippedTags = capabilityTags().filter(({ skip }) => skip);
    expect(skippedTags.map(({ name }) => name)).toEqual(
      process.getuid?.() === 0 ? ['needs-permissions'] : [],
    );
  },
);
