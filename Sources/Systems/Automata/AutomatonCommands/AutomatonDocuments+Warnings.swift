import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Client
import Model

extension AutomatonDocuments {
  /// Returns what a run or test executes, and warns about values that it will use instead of those in the file.
  func subjectNamingChangedValues() throws(RefusedInput) -> RunSubject {
    let subject = try subject()
    let report = AutomatonReport(self, options: LoadOptions(), lints: false)
    for problem in report.problems where problem.rule == .outOfRange {
      Output.error(Readable.line(problem.description))
    }
    return subject
  }
}
