import AppFormat

extension NativeTable {
  /// Display and input.
  static var screen: [NativeFunction] {
    let display = Row(family: .display, capabilities: [.displayWrite])
    let input = Row(family: .input, capabilities: [.inputRead])
    return [
      display("display_clear", "color", "Fills the screen. −EBUSY, as for all drawing, while another app owns it."),
      display("display_pixel", "x y color", "Sets one pixel."),
      display("display_rect", "x y width height color", "A filled rectangle."),
      display("display_rect_outline", "x y width height color", "The outline of a rectangle."),
      display("display_line", "x0 y0 x1 y1 color", "A line, including both end points."),
      display("display_hline", "x y length color", "A horizontal line to the right."),
      display("display_vline", "x y length color", "A vertical line downwards."),
      display("display_circle", "x y radius color", "The outline of a circle."),
      display("display_circle_fill", "x y radius color", "A filled circle."),
      display(
        "display_rounded_rect", "x y width height radius color", "The outline of a rectangle with rounded corners."),
      display("display_rounded_rect_fill", "x y width height radius color", "A filled rectangle with rounded corners."),
      display("display_triangle", "x0 y0 x1 y1 x2 y2 color", "The outline of a triangle."),
      display("display_triangle_fill", "x0 y0 x1 y1 x2 y2 color", "A filled triangle."),
      display("display_text", "x y text$ color", "Text in a font of 7 by 10 pixels."),
      display("display_text_large", "x y text$ color", "Text in a font of 11 by 18 pixels."),
      display("display_text_huge", "x y text$ color", "Text in a font of 22 by 36 pixels."),
      display("display_number", "x y value color", "A number in the small font."),
      display(
        "display_bitmap", "x y width height pixels[]",
        "Copies pixels of 2 bytes each; −EINVAL if there are too few bytes."),
      display(
        "display_bitmap_transparent", "x y width height pixels[] key", "The same, skipping pixels of the colour `key`."),
      display(
        "display_raw_write", "x y width height pixels[]", rate: .display, "Copies pixels and shows them at once."),
      display(
        "display_raw_write_async", "x y width height pixels[]", rate: .display, "The same without waiting."),
      display("display_raw_wait", "", "Waits until all pending pixels are shown."),
      display(
        "display_progress_bar", "x y width height value maximum color background",
        "A progress bar, filled to value / maximum."),
      display(
        "display_flush", "", rate: .display,
        "Shows what was drawn; happens automatically 50 ms after the last drawing call."),
      display("display_get_size", "width[4]= height[4]=", "Writes both as 32 bits."),
      display("display_get_width", "", "Pixels."),
      display("display_get_height", "", "Pixels."),

      input("input_get_buttons", "", "Buttons held down, one bit each: bit N for button N."),
      input(
        "input_poll_event", "event[]=",
        "Reads the next event of 8 bytes: button, then 1 for pressed or 0 for released. Returns 1, or 0 if there is none."
      ),
      input("input_poll_event", "event[8]=", "The same, as AkiraOS's SDK declares it."),
      input("input_get_dial", "", "Position of the dial, 0 to 255."),
    ]
  }
}
