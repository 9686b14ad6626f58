"""Prints signatures on which implementations of Ed25519 disagree, one a line: kind, key, signature, message."""

import hashlib
import itertools

P = 2**255 - 19
L = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
Point = tuple[int, int]
ZERO = (0, 1)


def add(left: Point, right: Point) -> Point:
    (a, b), (c, d) = left, right
    product = D * a * b * c * d
    inverse = pow(1 - product * product, -1, P)
    return (a * d + b * c) * (1 - product) * inverse % P, (a * c + b * d) * (1 + product) * inverse % P


def times(factor: int, point: Point) -> Point:
    result = ZERO
    for bit in f"{factor:b}":
        result = add(result, result)
        if bit == "1":
            result = add(result, point)
    return result


def with_y(y: int) -> Point | None:
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    root = pow(square, (P + 3) // 8, P)
    for x in [root, root * pow(2, (P - 1) // 4, P) % P]:
        if x * x % P == square:
            return (P - x if x % 2 else x), y
    return None


def little(number: int) -> bytes:
    return number.to_bytes(32, "little")


def encodings(point: Point) -> list[bytes]:
    """The canonical one first; then y + P, and the sign of a zero."""
    x, y = point
    signs = [x % 2] if x else [0, 1]
    return [little(value | sign << 255) for value in [y, y + P] if value < 2**255 for sign in signs]


def challenge(commitment: bytes, key: bytes, message: bytes) -> int:
    return int.from_bytes(hashlib.sha512(commitment + key + message).digest(), "little") % L


def emit(kind: str, key: bytes, commitment: bytes, scalar: int, message: bytes) -> None:
    print(kind, key.hex(), (commitment + little(scalar)).hex(), message.hex())


def main() -> None:
    base = with_y(4 * pow(5, -1, P) % P)
    assert base
    torsion = (times(L, point) for point in map(with_y, itertools.count(2)) if point)
    generator = next(point for point in torsion if times(4, point) != ZERO)
    small = [times(factor, generator) for factor in range(8)]
    # With a secret of 0 the points have small order, and otherwise prime or mixed order.
    keys, commitments = (
        [
            (factor, point, encoding)
            for factor in [0, secret]
            for point in small
            for encoding in encodings(add(times(factor, base), point))
        ]
        for secret in [0xA11CE, 0xB0B]
    )
    for (secret, key_part, key), (nonce, commitment_part, commitment) in itertools.product(keys, commitments):
        # The equation always holds with the cofactor. Whether it does without depends on the message.
        found: dict[bool, bytes] = {}
        for message in (bytes([number]) for number in range(24)):
            offset = small.index(key_part) * challenge(commitment, key, message) + small.index(commitment_part)
            found.setdefault(offset % 8 == 0, message)
        for is_exact, message in found.items():
            scalar = (nonce + challenge(commitment, key, message) * secret) % L
            emit("exact" if is_exact else "cofactor", key, commitment, scalar, message)
            if is_exact:
                emit("unreduced", key, commitment, scalar + L, message)
    # Keys from P on, of which some are no points.
    for y in range(P, 2**255):
        emit("arbitrary", little(y), encodings(base)[0], 1, b"\0")


if __name__ == "__main__":
    main()
