//! Similar hashes have the same field names, which form a shape. JavaScript receives the names once and from then on
//! only the number of the shape, which makes `HGETALL` much cheaper.

use super::tape::{Mark, PlainHash, Shape, Tape};
use crate::sync::Lock;
use std::sync::Mutex;

/// Hashes with more fields always include their names.
const MAX_SHAPE_FIELDS: usize = 64;
/// Hashes with longer names in total always include them, which limits the memory.
const MAX_SHAPE_NAME_BYTES: usize = 2048;
/// How many shapes get a number. Most applications have few.
const MAX_SHAPES: usize = 256;
/// How many shapes a connection caches.
const SHAPE_CACHE_SLOTS: usize = 64;

/// The shapes of a client, by number. A number never changes its meaning.
#[derive(Debug, Default)]
pub struct ShapeTable(Mutex<Vec<Shape>>);

impl ShapeTable {
    /// The number of a shape; `None` if the table is full.
    fn number_of(&self, shape: &Shape) -> Option<u32> {
        let mut shapes = self.0.locked();
        let number = shapes.iter().position(|known| known == shape).or_else(|| {
            let is_open = shapes.len() < MAX_SHAPES;
            is_open.then(|| {
                shapes.push(shape.clone());
                shapes.len() - 1
            })
        });
        number.and_then(|number| u32::try_from(number).ok())
    }

    /// The shape that has this number.
    pub fn get(&self, number: u32) -> Option<Shape> {
        let shapes = self.0.locked();
        shapes.get(number as usize).cloned()
    }
}

/// The shapes that a connection has recently received. It is empty before the first hash.
#[derive(Debug, Default)]
pub struct Shapes(Vec<Option<Seen>>);

#[derive(Debug)]
struct Seen {
    shape: Shape,
    number: Number,
}

#[derive(Debug, Clone, Copy)]
enum Number {
    /// A shape gets a number only when it is seen again.
    NotAsked,
    Given(u32),
    Refused,
}

impl Shapes {
    /// Turns the reply after `start` into an object if it is a hash, and omits the names if its shape has a number.
    pub fn make_object(&mut self, tape: &mut Tape, start: Mark, table: &ShapeTable) {
        match tape.plain_hash(start).and_then(|hash| self.number_of(hash, table)) {
            Some(number) => tape.omit_names(start, number),
            None => tape.make_object(start),
        }
    }

    fn number_of(&mut self, hash: PlainHash<'_>, table: &ShapeTable) -> Option<u32> {
        if hash.is_empty() || hash.len() > MAX_SHAPE_FIELDS {
            return None;
        }

        self.0.resize_with(SHAPE_CACHE_SLOTS, || None);
        let seen = &mut self.0[hash.digest() % SHAPE_CACHE_SLOTS];
        match seen {
            Some(seen) if hash.has(&seen.shape) => seen.number(table),
            _ => {
                let shape = hash.shape();
                *seen = (shape.size() <= MAX_SHAPE_NAME_BYTES)
                    .then_some(Seen { shape, number: Number::NotAsked });
                None
            }
        }
    }
}

impl Seen {
    fn number(&mut self, table: &ShapeTable) -> Option<u32> {
        if let Number::NotAsked = self.number {
            self.number = table.number_of(&self.shape).map_or(Number::Refused, Number::Given);
        }
        match self.number {
            Number::Given(number) => Some(number),
            Number::NotAsked | Number::Refused => None,
        }
    }
}

#[cfg(test)]
mod tests;
