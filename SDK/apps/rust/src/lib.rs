//! Safe functions of an Aether host for apps, with errors as `Result`, and a small library for guests.
#![no_std]

use core::cell::UnsafeCell;
use core::fmt;

mod functions;
pub use functions::*;

/// An error returned by the host: a positive errno value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Error(pub i32);

pub type Result<T> = core::result::Result<T, Error>;

/// Returns a result of the host, or the error that it stands for.
fn check(result: i32) -> Result<i32> {
    if result < 0 {
        Err(Error(result.wrapping_neg()))
    } else {
        Ok(result)
    }
}

/// A NUL-terminated string for the host.
#[derive(Clone, Copy)]
pub struct Text<'a>(&'a [u8]);

impl<'a> Text<'a> {
    /// `None` if it contains no NUL.
    pub const fn new(bytes: &'a [u8]) -> Option<Text<'a>> {
        let mut index = 0;
        while index < bytes.len() {
            if bytes[index] == 0 {
                return Some(Text(bytes));
            }
            index += 1;
        }
        None
    }

    fn as_ptr(&self) -> *const u8 {
        self.0.as_ptr()
    }
}

/// A string literal as `Text`.
#[macro_export]
macro_rules! text {
    ($literal:expr) => {
        match $crate::Text::new(concat!($literal, "\0").as_bytes()) {
            Some(text) => text,
            None => unreachable!(),
        }
    };
}

/// A string builder for up to SIZE - 1 bytes; the rest is truncated.
pub struct Line<const SIZE: usize> {
    bytes: [u8; SIZE],
    used: usize,
}

impl<const SIZE: usize> Line<SIZE> {
    pub const fn new() -> Self {
        Line { bytes: [0; SIZE], used: 0 }
    }

    pub fn text(&self) -> Text {
        Text(&self.bytes)
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes[..self.used]
    }
}

impl<const SIZE: usize> Default for Line<SIZE> {
    fn default() -> Self {
        Line::new()
    }
}

impl<const SIZE: usize> fmt::Write for Line<SIZE> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for byte in text.bytes() {
            // The last byte stays NUL.
            if self.used + 1 < SIZE && byte != 0 {
                self.bytes[self.used] = byte;
                self.used += 1;
            }
        }
        Ok(())
    }
}

/// Writes a formatted line of up to 255 bytes to the app's log.
#[macro_export]
macro_rules! log_line {
    ($($arguments:tt)*) => {{
        let mut line = $crate::Line::<256>::new();
        let _ = core::fmt::Write::write_fmt(&mut line, format_args!($($arguments)*));
        let _ = $crate::host::printf_native(line.text());
    }};
}

/// Converts 8-bit red, green and blue to a 16-bit RGB565 colour.
pub const fn rgb(red: u8, green: u8, blue: u8) -> i32 {
    ((red as i32) & 0xF8) << 8 | ((green as i32) & 0xFC) << 3 | (blue as i32) >> 3
}

/// A ring buffer of messages shared by guest and host, for `network::tx_bind` and `network::rx_bind`.
///
/// A header of four 32-bit numbers (written, read, capacity, flags) is followed by messages with a 16-bit length each.
/// The host sets the capacity when the ring buffer is bound. SIZE is a power of two plus 16, so that the counters can
/// wrap at 2^32.
#[repr(C, align(16))]
pub struct Ring<const SIZE: usize>(UnsafeCell<[u8; SIZE]>);

// Guests have a single thread, and the host writes only its own counter.
unsafe impl<const SIZE: usize> Sync for Ring<SIZE> {}

impl<const SIZE: usize> Ring<SIZE> {
    pub const fn new() -> Self {
        Ring(UnsafeCell::new([0; SIZE]))
    }

    fn address(&self) -> *mut u8 {
        self.0.get() as *mut u8
    }

    fn field(&self, index: usize) -> *mut u32 {
        self.address().cast::<u32>().wrapping_add(index)
    }

    fn load(&self, index: usize) -> u32 {
        if SIZE < 16 {
            return 0;
        }
        unsafe { self.field(index).read_volatile() }
    }

    fn capacity(&self) -> u32 {
        self.load(2).min(SIZE.saturating_sub(16) as u32)
    }

    fn byte(&self, index: u32) -> *mut u8 {
        self.address().wrapping_add(16 + (index % self.capacity()) as usize)
    }

    /// Appends a message; `false` if it does not fit.
    pub fn write(&self, message: &[u8]) -> bool {
        let written = self.load(0);
        let used = written.wrapping_sub(self.load(1));
        let capacity = self.capacity();
        if message.len() > 0xFFFF || used > capacity || message.len() as u32 + 2 > capacity - used {
            return false;
        }
        let length = (message.len() as u16).to_le_bytes();
        for (index, byte) in length.iter().chain(message).enumerate() {
            unsafe { self.byte(written.wrapping_add(index as u32)).write_volatile(*byte) };
        }
        let after = written.wrapping_add(2 + message.len() as u32);
        unsafe { self.field(0).write_volatile(after) };
        true
    }

    /// Removes the next message and returns its length; `None` if none is complete, or if it is longer than `into`.
    pub fn read(&self, into: &mut [u8]) -> Option<usize> {
        let read = self.load(1);
        let used = self.load(0).wrapping_sub(read);
        if used < 2 || used > self.capacity() {
            return None;
        }
        let at = |index: u32| unsafe { self.byte(read.wrapping_add(index)).read_volatile() };
        let count = u32::from(at(0)) | u32::from(at(1)) << 8;
        if used < count + 2 || count as usize > into.len() {
            return None;
        }
        for index in 0..count {
            into[index as usize] = at(2 + index);
        }
        unsafe { self.field(1).write_volatile(read.wrapping_add(2 + count)) };
        Some(count as usize)
    }
}

impl<const SIZE: usize> Default for Ring<SIZE> {
    fn default() -> Self {
        Ring::new()
    }
}

/// The mesh of a radio.
pub mod mesh {
    pub use crate::functions::mesh::*;

    /// Fills in the records of neighbors, and returns how many it has written.
    pub fn neighbors(into: &mut [[u8; 52]]) -> crate::Result<i32> {
        crate::check(unsafe { crate::raw::mesh_get_nodes(into.as_mut_ptr().cast(), into.len() as i32) })
    }

    /// Returns six counters: neighbors found, messages sent and received, frames relayed, routes, and 0.
    pub fn statistics() -> crate::Result<[u32; 6]> {
        let mut counters = [0; 6];
        crate::check(unsafe { crate::raw::mesh_get_stats(counters.as_mut_ptr().cast()) })?;
        Ok(counters)
    }

    #[deprecated(note = "It stores only the first four bytes. Use neighbors.")]
    pub fn get_nodes(into: &mut i32, count: i32) -> crate::Result<i32> {
        let mut records = [[0; 52]; 32];
        let found = neighbors(&mut records[..count.clamp(0, 32) as usize])?;
        if found > 0 {
            let first = records[0];
            *into = i32::from_le_bytes([first[0], first[1], first[2], first[3]]);
        }
        Ok(found)
    }

    #[deprecated(note = "It stores only the first counter. Use statistics.")]
    pub fn get_stats(into: &mut i32) -> crate::Result<i32> {
        *into = statistics()?[0] as i32;
        Ok(0)
    }
}

#[panic_handler]
fn panic(_: &core::panic::PanicInfo) -> ! {
    let _ = host::printf_native(text!("panic"));
    core::arch::wasm32::unreachable()
}
