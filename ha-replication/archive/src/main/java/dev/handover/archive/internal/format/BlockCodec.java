package dev.handover.archive.internal.format;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the blocks after an object's header, numbered from 0:
 *
 * <pre>
 * u32 length of the content; bit 31: this is the last block, bit 30: the content was deflated
 * content
 * u32 CRC32C of the checksum of the header, u64 number of the block, the length word, and the content
 * </pre>
 *
 * Encrypted content ends with the tag of AES-GCM. Its nonce is the number of the block, and the length word is
 * authenticated with it. Each object has its own key.
 */
final class BlockCodec {
    static final int LAST = 1 << 31;
    static final int DEFLATED = 1 << 30;
    static final int LENGTH = DEFLATED - 1;
    /** Maximum number of bytes in a block before it is deflated. */
    static final int MAX = 256 << 10;

    static final int TAG = 16;

    private final int headerChecksum;
    private final @Nullable SecretKey key;

    /**
     * Creates the encoding for the blocks of one object.
     *
     * @param key null if the content is not encrypted
     */
    BlockCodec(int headerChecksum, @Nullable SecretKey key) {
        this.headerChecksum = headerChecksum;
        this.key = key;
    }

    int checksum(long number, int lengthWord, byte[] content, int length) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16)
                .putInt(headerChecksum)
                .putLong(number)
                .putInt(lengthWord)
                .flip());
        crc.update(content, 0, length);
        return (int) crc.getValue();
    }

    /** Returns the number of bytes that {@link #seal} adds. */
    int overhead() {
        return key == null ? 0 : TAG;
    }

    /** Encrypts the content of a block. */
    byte[] seal(long number, int lengthWord, byte[] content, int length) throws GeneralSecurityException {
        return cipher(Cipher.ENCRYPT_MODE, number, lengthWord).doFinal(content, 0, length);
    }

    /** Decrypts the content of a block. */
    byte[] open(long number, int lengthWord, byte[] content, int length) throws GeneralSecurityException {
        return cipher(Cipher.DECRYPT_MODE, number, lengthWord).doFinal(content, 0, length);
    }

    private Cipher cipher(int mode, long number, int lengthWord) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        byte[] nonce = ByteBuffer.allocate(12).putInt(0).putLong(number).array();
        cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, nonce));
        cipher.updateAAD(ByteBuffer.allocate(Integer.BYTES).putInt(lengthWord).flip());
        return cipher;
    }
}
