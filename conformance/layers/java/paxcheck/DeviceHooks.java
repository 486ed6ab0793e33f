package paxcheck;

import java.nio.ByteBuffer;
import paxcheck.Patcher.Follows;

/** Draws the bytes of a random device from the seed, and prints those that go to a screen. */
public final class DeviceHooks {
  private static final String INPUT = "java.io.FileInputStream.";
  private static final String OUTPUT = "java.io.FileOutputStream.";
  private static final String RANDOM_ACCESS = "java.io.RandomAccessFile.";
  private static final String CHANNEL = "sun.nio.ch.FileChannelImpl.";
  private static final int BYTE_VALUES = 256;

  private DeviceHooks() {}

  private static boolean isRandom(Object file) {
    return Devices.isRandom(Descriptors.nameOf(file));
  }

  private static int drawByte() {
    return Runner.current.chance.of("device").nextInt(BYTE_VALUES);
  }

  @Follows({INPUT + "read", RANDOM_ACCESS + "read"})
  public static int readByte(int one, Object file) {
    return isRandom(file) ? drawByte() : one;
  }

  @Follows(INPUT + "read")
  public static void readArray(int count, Object file, byte[] data) {
    readRange(count, file, data, 0, data.length);
  }

  @Follows({INPUT + "read", RANDOM_ACCESS + "readBytes"})
  public static void readRange(int count, Object file, byte[] data, int offset, int length) {
    if (isRandom(file)) {
      for (int i = offset; i < offset + count; i++) {
        data[i] = (byte) drawByte();
      }
    }
  }

  @Follows(CHANNEL + "read")
  public static void readBuffer(int count, Object channel, ByteBuffer data) {
    if (isRandom(channel)) {
      for (int i = data.position() - count; i < data.position(); i++) {
        data.put(i, (byte) drawByte());
      }
    }
  }

  @Follows(OUTPUT + "write")
  public static void wroteByte(Object file, int one) {
    wroteArray(file, new byte[] {(byte) one});
  }

  @Follows(OUTPUT + "write")
  public static void wroteArray(Object file, byte[] data) {
    wroteRange(file, data, 0, data.length);
  }

  @Follows({OUTPUT + "write", RANDOM_ACCESS + "writeBytes"})
  public static void wroteRange(Object file, byte[] data, int offset, int count) {
    if (Devices.isScreen(Descriptors.nameOf(file))) {
      Runner.current.console.device.write(data, offset, count);
    }
  }

  @Follows(CHANNEL + "write")
  public static void wroteBuffer(int count, Object channel, ByteBuffer data) {
    if (Devices.isScreen(Descriptors.nameOf(channel))) {
      byte[] written = new byte[count];
      data.get(data.position() - count, written);
      wroteArray(channel, written);
    }
  }
}
